#include "labs/console/console.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <optional>

#include "broker/base/cleanup_client.h"
#include "broker/evidence/format.h"
#include "broker/evidence/live.h"
#include "labs/console/cluster/acls.h"
#include "labs/console/cluster/brokers.h"
#include "labs/console/cluster/group_reset.h"
#include "labs/console/cluster/groups.h"
#include "labs/console/cluster/quorum_experiment.h"
#include "labs/console/cluster/records.h"
#include "labs/console/cluster/topic_config.h"
#include "labs/console/cluster/topics.h"
#include "labs/console/cluster/transaction.h"
#include "labs/console/course/upload_limits.h"
#include "labs/grader/language/language.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/local_services.h"

namespace kraftlab::console {
namespace {

constexpr size_t body_bytes_max = 2 << 20;  // a record to write

json describe_console(ConsoleParts& parts, const Request&) {
  return {{"version", KRAFTLAB_VERSION},
          {"bootstrap", parts.plan.bootstrap},
          {"command_config", parts.plan.command_config},
          {"read_only", parts.plan.read_only},
          {"live", parts.live.exists()},
          {"labs", !parts.plan.labs.empty()},
          {"why_no_grading", parts.course.why_no_orders()},
          {"layout", parts.plan.layout},
          {"layout_fixed", parts.plan.is_layout_fixed},
          {"language", language_of("")},
          {"languages", catalog_languages()},
          {"cluster", parts.plan.is_cluster},
          {"drill", parts.shows_drill()}};
}

json describe_diagnoses(ConsoleParts& parts, const Request&) {
  const ConsolePlan& plan = parts.plan;
  json report = parts.diagnoses.report(plan.live, plan.bootstrap, plan.command_config);
  if (parts.shows_drill()) {
    report["drill"] = true;
  }
  return report;
}

json describe_log(ConsoleParts& parts, const Request& request) {
  json topic = describe_topic(parts.client, request.path[2]);
  add_tails(parts.client, Schemas(parts.registry, request.path[2]), topic,
            number_in(request, "partition", -1, 0, INT32_MAX));
  parts.segments.add_to(topic, parts.plan.live);
  return topic;
}

json clean_up(ConsoleParts& parts, const Request& request) {
  const auto metadata = parts.client.metadata(std::vector<std::string>(1, request.path[2]));
  check(metadata.topics.at(0).error_code, "topic " + request.path[2]);
  offsets_of(parts.cleanup, metadata, at_log_start);
  return json::object();
}

// A path cannot hold every group id, such as "..", so the parameter `id` can replace that part.
std::string group_id_in(const Request& request, size_t part) {
  return request.query.contains("id") ? std::string(request.parameter("id")) : request.path[part];
}

template <auto member>
json ask_drills(ConsoleParts& parts, const Request& request) {
  return (parts.drills.*member)(request);
}

// What is answered with JSON. A "*" stands for any part of the path.
struct Route {
  std::string_view method;
  std::string_view path;
  json (*ask)(ConsoleParts& parts, const Request& request);
};

constexpr std::array routes = {
    Route{"GET", "api/console", &describe_console},
    Route{"GET", "api/cluster",
          [](ConsoleParts& parts, const Request& request) {
            return describe_cluster(parts.client, parts.replication, parts.cluster_program(), request);
          }},
    Route{"GET", "api/charts/cluster",
          [](ConsoleParts& parts, const Request&) {
            return parts.sampler.chart(&Charts::of_cluster);
          }},
    Route{"GET", "api/charts/topics/*",
          [](ConsoleParts& parts, const Request& request) {
            return parts.sampler.chart([&](const Charts& all) { return all.of_topic(request.path[3]); });
          }},
    Route{"GET", "api/charts/groups/*",
          [](ConsoleParts& parts, const Request& request) {
            const std::string id = group_id_in(request, 3);
            return parts.sampler.chart([&](const Charts& all) { return all.of_group(id); });
          }},
    Route{"POST", "api/cluster/*",
          [](ConsoleParts& parts, const Request& request) {
            return order_cluster(parts.cluster_program(), request.path[2], object_in(request));
          }},
    Route{"GET", "api/quorum/status",
          [](ConsoleParts& parts, const Request& request) {
            return describe_quorum_status(parts.cluster_program(),
                                          number_in(request, "node", 1, 1, INT32_MAX));
          }},
    Route{"POST", "api/quorum/topics",
          [](ConsoleParts& parts, const Request& request) {
            return create_at_controller(parts.writer, parts.replication, parts.cluster_program(),
                                        object_in(request));
          }},
    Route{"POST", "api/layout",
          [](ConsoleParts& parts, const Request& request) {
            if (!parts.can_switch()) {
              throw Refusal(403, "this console cannot start brokers",
                            lab_advice("use a terminal: ./lab switch"));
            }
            return change_layout(parts.plan.labs, object_in(request));
          }},
    Route{"GET", "api/failover",
          [](ConsoleParts& parts, const Request&) { return describe_failover(parts.client); }},
    Route{"POST", "api/failover",
          [](ConsoleParts& parts, const Request& request) {
            return change_failover(parts.writer, object_in(request));
          }},
    Route{"GET", "api/customers",
          [](ConsoleParts& parts, const Request&) { return parts.customers.state(); }},
    Route{"POST", "api/customers/start",
          [](ConsoleParts& parts, const Request& request) {
            return parts.customers.start(object_in(request));
          }},
    Route{"POST", "api/customers/stop",
          [](ConsoleParts& parts, const Request&) { return parts.customers.stop(); }},
    Route{"GET", "api/experiment",
          [](ConsoleParts& parts, const Request&) { return parts.experiment.state(); }},
    Route{"POST", "api/experiment/*",
          [](ConsoleParts& parts, const Request& request) {
            return parts.experiment.execute(request.path[2], object_in(request));
          }},
    Route{"GET", "api/topics",
          [](ConsoleParts& parts, const Request& request) {
            return request.query.contains("names") ? name_topics(parts.client)
                                                   : list_topics(parts.client);
          }},
    Route{"POST", "api/topics",
          [](ConsoleParts& parts, const Request& request) {
            return create_topic(parts.writer, object_in(request));
          }},
    Route{"GET", "api/topics/*",
          [](ConsoleParts& parts, const Request& request) {
            return describe_topic(parts.client, request.path[2]);
          }},
    Route{"DELETE", "api/topics/*",
          [](ConsoleParts& parts, const Request& request) {
            return delete_topic(parts.writer, request.path[2]);
          }},
    Route{"GET", "api/topics/*/config",
          [](ConsoleParts& parts, const Request& request) {
            return describe_config(parts.client, request.path[2]);
          }},
    Route{"POST", "api/topics/*/config",
          [](ConsoleParts& parts, const Request& request) {
            return change_config(parts.writer, request.path[2], object_in(request));
          }},
    Route{"POST", "api/topics/*/partitions",
          [](ConsoleParts& parts, const Request& request) {
            return add_partitions(parts.writer, request.path[2], object_in(request));
          }},
    Route{"GET", "api/topics/*/records",
          [](ConsoleParts& parts, const Request& request) {
            return read_records(request.query.contains("recorded") ? parts.writer : parts.client, Schemas(parts.registry, request.path[2]), request.path[2], request);
          }},
    Route{"POST", "api/topics/*/records",
          [](ConsoleParts& parts, const Request& request) {
            return produce(parts.writer, Schemas(parts.registry), request.path[2], object_in(request));
          }},
    Route{"GET", "api/topics/*/log", &describe_log},
    Route{"POST", "api/topics/*/cleanup", &clean_up},
    Route{"POST", "api/topics/*/transactions",
          [](ConsoleParts& parts, const Request& request) {
            return run_transaction({parts.plan.bootstrap, parts.plan.security}, request.path[2],
                                   object_in(request));
          }},
    Route{"GET", "api/schemas",
          [](ConsoleParts& parts, const Request&) { return Schemas(parts.registry).list(); }},
    Route{"GET", "api/schemas/*",
          [](ConsoleParts& parts, const Request& request) {
            const auto version = static_cast<int32_t>(number_in(request, "version", 0, 1, INT32_MAX));
            return Schemas(parts.registry).describe(request.path[2], version);
          }},
    Route{"GET", "api/groups",
          [](ConsoleParts& parts, const Request&) { return list_groups(parts.client); }},
    Route{"GET", "api/groups/*",
          [](ConsoleParts& parts, const Request& request) {
            return describe_group(parts.client, group_id_in(request, 2));
          }},
    Route{"POST", "api/groups/*/offsets",
          [](ConsoleParts& parts, const Request& request) {
            return set_offsets(parts.writer, group_id_in(request, 2), object_in(request));
          }},
    Route{"GET", "api/groups/*/reset",
          [](ConsoleParts& parts, const Request& request) {
            return plan_reset(parts.client, group_id_in(request, 2), request);
          }},
    Route{"GET", "api/diagnoses", &describe_diagnoses},
    Route{"GET", "api/drills", &ask_drills<&Drills::list>},
    Route{"GET", "api/drill", &ask_drills<&Drills::status>},
    Route{"GET", "api/drill/review", &ask_drills<&Drills::review>},
    Route{"POST", "api/drill/*", &ask_drills<&Drills::execute>},
    Route{"GET", "api/drill/services/*/*", &ask_drills<&Drills::read_service>},
    Route{"POST", "api/drill/services/*/*", &ask_drills<&Drills::change_service>},
    Route{"GET", "api/acls",
          [](ConsoleParts& parts, const Request&) { return list_acls(parts.client); }},
    Route{"GET", "api/runs", [](ConsoleParts& parts, const Request&) { return parts.runs.list(); }},
    Route{"GET", "api/path",
          [](ConsoleParts& parts, const Request& request) { return parts.course.path(request); }},
    Route{"POST", "api/path",
          [](ConsoleParts& parts, const Request& request) { return parts.course.path(request); }},
    Route{"GET", "api/labs",
          [](ConsoleParts& parts, const Request& request) {
            return parts.course.read("chapters", request);
          }},
    Route{"GET", "api/labs/*",
          [](ConsoleParts& parts, const Request& request) {
            json lab = parts.course.read("lab", request);
            lab["runs"] = parts.runs.judged_of(lab.at("id"), lab.at("language"));
            return lab;
          }},
    Route{"GET", "api/labs/*/solutions",
          [](ConsoleParts& parts, const Request& request) {
            return parts.course.read("solutions", request);
          }},
    Route{"GET", "api/labs/*/files",
          [](ConsoleParts& parts, const Request& request) { return parts.course.files(request); }},
    Route{"POST", "api/labs/*/files",
          [](ConsoleParts& parts, const Request& request) { return parts.course.files(request); }},
    Route{"DELETE", "api/labs/*/files",
          [](ConsoleParts& parts, const Request& request) { return parts.course.files(request); }},
    Route{"GET", "api/labs/*/install-python",
          [](ConsoleParts& parts, const Request&) { return parts.course.python().state(); }},
    Route{"POST", "api/labs/*/*",
          [](ConsoleParts& parts, const Request& request) { return parts.course.order(request); }},
    Route{"GET", "api/notes",
          [](ConsoleParts& parts, const Request& request) {
            return parts.course.read("note", request);
          }},
};

bool fits(std::string_view pattern, const std::vector<std::string>& path) {
  for (const std::string& asked : path) {
    const std::string_view part = pattern.substr(0, pattern.find('/'));
    if (pattern.empty() || (part != "*" && part != asked)) {
      return false;
    }
    pattern.remove_prefix(std::min(part.size() + 1, pattern.size()));
  }
  return pattern.empty();
}

bool is_download(const Request& request) {
  return request.method == "GET" && fits("api/topics/*/records/*/*/*", request.path) &&
         (request.path[6] == "key" || request.path[6] == "value");
}

int64_t frame_in(const Request& request) {
  return number_in(request, "frame", 0, 1, INT64_MAX);
}

// A drill's nodes need no login. Their recording has the drill's setup, so the plan omits it.
ConsolePlan plan_for_drill(ConsolePlan plan, std::string bootstrap) {
  plan.bootstrap = std::move(bootstrap);
  plan.layout = "drill";
  plan.is_cluster = true;
  plan.live.clear();
  plan.security = {};
  plan.command_config.clear();
  return plan;
}

Refusal unknown_place(const Request& request) {
  return {404,
          fmt::format("the console has no {} /{}", request.method, fmt::join(request.path, "/"))};
}

}  // namespace

CourseParts::CourseParts(asio::io_context& context, const ConsolePlan& plan)
    : page(plan.page),
      runs(context, plan.labs, plan.state),
      course(context, {.program = plan.labs,
                       .state = plan.state,
                       .is_read_only = plan.read_only,
                       .is_unguarded = plan.is_unguarded}),
      drills({.program = plan.labs,
              .may_act = course.why_no_orders().empty(),
              .is_shown = !plan.layout.empty()}) {}

ConsoleParts::ConsoleParts(asio::io_context& context, ConsolePlan chosen, CourseParts& shared,
                           std::string attempt)
    : drill_attempt(std::move(attempt)),
      plan(std::move(chosen)),
      client(plan.bootstrap, kafka::evidence::console_client_id, plan.security, plan.is_cluster),
      writer(plan.bootstrap, "console-page", plan.security, plan.is_cluster),
      cleanup(plan.bootstrap, kafka::cleanup_client_id, plan.security, plan.is_cluster),
      registry({client.network()}, *schemas::level_named("BACKWARD"),
               [](const std::string& text) { spdlog::warn("{}", text); }),
      replication(client, addresses_of(plan.bootstrap)),
      sampler(client, addresses_of(plan.bootstrap)),
      customers(writer, {plan.bootstrap, plan.security}),
      experiment(writer, client, {plan.bootstrap, plan.security}),
      live(context, plan.live),
      runs(shared.runs),
      course(shared.course),
      drills(shared.drills) {}

bool Console::shows_drill() const {
  return !parts_.plan.layout.empty() && is_drill_running({.state = parts_.plan.state});
}

std::shared_ptr<ConsoleParts> Console::drill_parts() {
  // The previous parts are destroyed after the lock is released, because they join their threads.
  std::shared_ptr<ConsoleParts> previous;
  const std::scoped_lock lock(drill_mutex_);
  const std::filesystem::path folder = drill_folder({.state = parts_.plan.state});
  const std::string attempt = read_file(folder / "active");
  const std::string bootstrap = shows_drill() ? cluster_bootstrap(folder) : "";
  // A drill loses this file before the others, so the addresses are complete if it is unchanged.
  const bool is_shown = !bootstrap.empty() && read_file(folder / "active") == attempt;
  if (!is_shown || !drill_parts_ || drill_parts_->drill_attempt != attempt) {
    previous = std::move(drill_parts_);
  }
  if (is_shown && !drill_parts_) {
    drill_parts_ = std::make_shared<ConsoleParts>(context_, plan_for_drill(parts_.plan, bootstrap),
                                                  shared_, attempt);
    drill_parts_->sampler.start();
  }
  return drill_parts_;
}

std::optional<Answer> Console::admit(Request& request, const Caller& caller) {
  request.is_of_learner = gate_->is_learner(caller);
  auto redirection = gate_->check(request, caller);
  if (redirection || gate_->admits(request, caller)) {
    return redirection;
  }
  return shared_.page.answer_stranger(request, gate_->refusal_of_stranger());
}

// A console without the labs, as in Compose, has no ./lab beside it.
Answer Console::refused(const Refusal& refusal) const {
  if (!parts_.plan.labs.empty() || refusal.advice_kind() != Advice::Kind::LabCommand) {
    return answer_of(refusal);
  }
  const char* next = refusal.status() == 503 ? "start the brokers; with Docker: docker compose start"
                                             : "";
  return answer_of(Refusal(refusal.status(), refusal.what(), Advice{.text = next}, refusal.code()));
}

asio::awaitable<Answer> Console::answer(Request request) {
  if (request.method == "HEAD") {
    request.method = "GET";
  }
  std::optional<Answer> page;
  if (!is_for_api(request)) {
    page = shared_.page.answer(request);
    if (page->status != 200 || !Course::is_asked_for(request)) {
      co_return *page;
    }
  }
  if (request.method == "GET" && fits("api/live/history", request.path)) {
    const bool is_recorded = parts_.live.exists() && !shows_drill();
    co_return Answer{.body = is_recorded ? parts_.live.history() : "{\"entries\":[]}"};
  }
  const std::function<Answer()> work = [&] {
    if (!page) {
      return answer_api(std::move(request));
    }
    page->status = parts_.course.has_place(request) ? 200 : 404;
    return *page;
  };
  co_return co_await web::in_own_thread(work);
}

Answer Console::answer_api(Request request) {
  const std::shared_ptr<ConsoleParts> of_drill = drill_parts();
  ConsoleParts& parts = of_drill ? *of_drill : parts_;
  const auto is = [&](std::string_view method, std::string_view path) {
    return request.method == method && fits(path, request.path);
  };
  if (is_download(request)) {
    const auto partition = static_cast<int32_t>(number_at(request, 4, INT32_MAX));
    Answer whole = download(parts.client, request.path[2], partition, number_at(request, 5, INT64_MAX - 1),
                            request.path[6]);
    if (!request.query.contains("decoded")) {
      return whole;
    }
    const auto decoded = Schemas(parts.registry).decode(kafka::bytes_of(whole.body));
    if (!decoded || !decoded->text) {
      throw Refusal(404, decoded ? decoded->text.error() : "it does not begin with the id of a schema");
    }
    return {.body = *decoded->text};
  }
  if (is("GET", "api/quorum")) {
    const int64_t from_us = number_in(request, "from", 0, 0, INT64_MAX);
    return {.body = parts.quorum.timeline(parts.plan.live, from_us)};
  }
  if (is("POST", "api/runs/read")) {
    check_upload(request.body);
    return parts.runs.document_of(std::move(request.body), frame_in(request));
  }
  if (is("GET", "api/runs/*/beginning")) {
    return parts.runs.beginning(request.path[2]);
  }
  if (is("GET", "api/runs/*/files")) {
    // The text of a short file can be guessed from its version, so this needs the token.
    return answer_of(request.is_of_learner ? parts.runs.file_versions(request.path[2])
                                           : json::object());
  }
  if (is("GET", "api/runs/*")) {
    return parts.runs.document(request.path[2], frame_in(request), request.parameter("lang"));
  }
  const auto route =
      std::ranges::find_if(routes, [&](const Route& each) { return is(each.method, each.path); });
  if (route == routes.end()) {
    throw unknown_place(request);
  }
  return answer_of(route->ask(parts, request));
}

std::unique_ptr<web::Feed> Console::follow(const Request& request) {
  if (fits("api/live", request.path)) {
    return parts_.live.exists() && !shows_drill() ? parts_.live.follow() : silent_feed(context_);
  }
  if (fits("api/grading", request.path)) {
    return parts_.course.grading().follow();
  }
  if (fits("api/runs/latest", request.path)) {
    return parts_.runs.follow_latest();
  }
  throw unknown_place(request);
}

size_t Console::body_max(const Request& request) const {
  if (request.method != "POST") {
    return 0;
  }
  return fits("api/runs/read", request.path) ? kafka::evidence::file_bytes_max : body_bytes_max;
}

}  // namespace kraftlab::console
