#include "labs/grader/run/run.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "broker/evidence/registry_client.h"
#include "labs/grader/course/build_wait.h"
#include "labs/grader/course/solution_client.h"
#include "labs/grader/course/startable.h"
#include "labs/grader/course/tool_shelf.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/run/composed_run.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/error_folder.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/program_error.h"
#include "labs/grader/run/program_host.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/session_expiry.h"
#include "labs/grader/run/starter_lines.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/grader/sandbox/sandbox.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/ending.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/stderr_tee.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/node_properties.h"
#include "labs/local/services/registry_process.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int port_tries = 5;

// The error probe adds its faults during the run, and so does the cue of a lab with nodes.
bool takes_faults(const RunData& data) {
  const LabCode* lab = find_lab(data.lab);
  return !data.faults.empty() || !data.nodes.empty() || (lab != nullptr && lab->error_probe != nullptr);
}

std::string properties(const fs::path& folder, const RunData& data, const std::string& listeners,
                       uint16_t controller_port) {
  std::string more = takes_faults(data)
                         ? fmt::format("kraftlab.faults={}\nkraftlab.faults.path={}\n",
                                       fmt::join(data.faults, "; "), (folder / "faults").string())
                         : "";
  for (const auto& [name, value] : data.broker) {
    more += fmt::format("{}={}\n", name, value);
  }
  return single_node_properties(listeners, controller_port, folder / "data") +
         fmt::format("kraftlab.evidence.path={}\n{}", (folder / "evidence").string(), more);
}

Result<RunBroker> start_broker(const RunPlan& plan, const RunData& data, const fs::path& folder,
                               const Fixtures& fixtures) {
  std::string reason;
  for (int attempt = 0; attempt < port_tries; ++attempt) {
    const uint16_t port = free_port();
    const uint16_t controller_port = free_port(port);
    std::string listeners;
    for (const auto& fixture : fixtures) {
      const std::string own = TRY(fixture->listen(port, controller_port));
      listeners += own;
    }
    if (listeners.empty()) {
      listeners = single_node_listeners("PLAINTEXT", port, controller_port);
    }
    TRY(write_private_file(folder / "server.properties",
                           properties(folder, data, listeners, controller_port)));
    if (attempt == 0) {
      TRY(format_storage(plan.dist, folder / "server.properties"));
    }
    if (plan.kafka) {
      return start_kafka({*plan.kafka, folder, port}, data);
    }
    auto broker = start_own_broker(plan.dist, folder);
    if (broker) {
      broker->bootstrap = fmt::format("127.0.0.1:{}", port);
      return broker;
    }
    reason = broker.error().message;
  }
  return kafka::fail(kafka::ErrorCode::BrokerNotAvailable,
                     fmt::format(broker_did_not_start, reason));
}

bool is_secret(const RunData& data, const std::string& list) {
  return std::ranges::any_of(
      data.topics, [&](const TopicPlan& topic) { return topic.secret && topic.fill == list; });
}

Result<> write_lists(const fs::path& folder, const RunData& data) {
  for (const auto& [name, lines] : data.lists) {
    if (name.starts_with('.') || is_secret(data, name)) {
      continue;
    }
    const std::string text = fmt::format("{}{}", fmt::join(lines, "\n"), lines.empty() ? "" : "\n");
    TRY(write_run_file(folder / (name + ".txt"), text));
  }
  return {};
}

Result<> write_binary_files(const fs::path& folder, const BinaryFiles& files) {
  for (const auto& [name, bytes] : files) {
    std::error_code error;  // the write tells
    fs::create_directories((folder / name).parent_path(), error);
    TRY(write_run_file(folder / name, bytes));
  }
  return {};
}

// The console compares these versions with the editor's files, to tell when a result is out of date.
nlohmann::json file_versions_of(const fs::path& solution) {
  nlohmann::json versions = nlohmann::json::object();
  for (const std::string& name : source_files_in(solution)) {
    const fs::path file = solution / name;
    if (std::error_code unreadable; fs::is_regular_file(fs::symlink_status(file, unreadable)) &&
                                    fs::file_size(file, unreadable) <= source_file_bytes_max) {
      versions[name] = version_of_text(read_file(file));
    }
  }
  return versions;
}

// Writes the run's data and the head of its evidence.
Result<> prepare(const RunPlan& plan, const LabCode& lab, const RunData& data,
                 const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder / "lab-data", error);
  if (error) {
    return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                       fmt::format("cannot create {}: {}", folder.string(), error.message()));
  }
  TRY(write_private_file(folder / "files.json", json_line(file_versions_of(plan.solution))));
  TRY(write_lists(folder / "lab-data", data));
  if (!plan.hidden_tools.empty()) {
    TRY(fill_shelf(folder / shelf_folder, plan.dist, plan.hidden_tools));
  }
  TRY(write_binary_files(folder / "lab-data", lab.make_files != nullptr ? lab.make_files(plan.seed) : BinaryFiles()));
  TRY(write_private_file(folder / "evidence", std::string(kafka::evidence::magic) +
                                                  entry_text(kafka::evidence::Type::Run, to_json(data))));
  return {};
}

// The id is in the program's $LAB_DATA, and in command lines that every account can read. So it has
// no seed in the sandbox, where the seed may be a teacher's secret.
std::string new_run_id(const LabCode& lab, const RunPlan& plan) {
  return fmt::format("{}-{:%Y%m%d-%H%M%S}-{}", lab.id, local_time(std::time(nullptr)),
                     needs_sandbox(plan.solution) ? "sandbox" : std::to_string(plan.seed));
}

// Several files of evidence become one, the end behind all.
Result<> finish_evidence(const fs::path& folder, const RunEnd& end) {
  EvidenceWatch watch(folder / "evidence");
  const std::string whole = TRY(watch.read());
  // Only the beginning of a run above its limit is kept, and that goes for its nodes' files, too.
  for (const fs::path& file : std::set<fs::path>(fs::directory_iterator(folder), {})) {
    if (watch.is_full() && file.filename().string().starts_with("evidence-")) {
      fs::remove(file);
    }
  }
  return write_run_file(folder / "evidence", whole + sealed_end(whole, end));
}

// None if the lab has no schemas.
Result<std::optional<Process>> add_registry(ProgramPlan& program, const RunPlan& plan, const RunData& data,
                                            const std::string& bootstrap) {
  if (data.schemas.empty()) {
    return std::nullopt;
  }
  auto registry = TRY(start_registry({.dist = plan.dist,
                                      .folder = program.evidence.parent_path(),
                                      .bootstrap = bootstrap,
                                      .client_id = kafka::evidence::registry_client_id,
                                      .takes_faults = true}));
  TRY(produce_lines(bootstrap, {.name = "_schemas", .keyed = true, .in_base64 = true}, data.schemas));
  program.environment["SCHEMA_REGISTRY_URL"] = registry.url;
  return std::move(registry.process);
}

// One broker, and the program beside it.
Result<RunEnd> run_beside_broker(const RunPlan& plan, const LabCode& lab, const RunData& data,
                                 const fs::path& folder) {
  FixtureRun run{.plan = plan, .data = data, .folder = folder};
  Fixtures fixtures = fixtures_of(lab, run);
  TRY(write_private_file(folder / "faults", ""));
  auto broker = TRY(start_broker(plan, data, folder, fixtures));
  run.bootstrap = broker.bootstrap;
  run.broker = &broker.recorders.front();
  // The broker records a connection when it closes. That must precede the start of the program in
  // the evidence, or the console takes the connection for the program's.
  EvidenceWatch recorded(folder / "evidence");
  bool has_topics = false;
  for (const auto& fixture : fixtures) {
    const bool has_created = TRY(fixture->create_topics());
    has_topics = has_topics || has_created;
  }
  if (has_topics) {
    recorded.await_disconnections();
  } else {
    TRY(prepare_topics(data, broker.bootstrap, [&] { recorded.await_disconnections(); }));
  }
  ProgramPlan program = program_plan(plan, folder, broker.bootstrap);
  const auto registry = TRY(add_registry(program, plan, data, broker.bootstrap));
  const int64_t began_us = realtime_us();
  CrewPlan crew{.program = program,
                .in_turn = !runs_until_stopped(data),
                .fixtures = std::move(fixtures),
                .cue = plan.is_trial && lab.trial_cue != nullptr ? lab.trial_cue : lab.cue,
                .idle_limit_s = lab.idle_limit_s};
  crew.carry_out = [&](const Action& due) -> Result<> {
    if (const auto* abort = std::get_if<action::AbortTransaction>(&due)) {
      TRY(add_deed(folder, due));
      return abort_transaction(broker.bootstrap, abort->transactional_id);
    }
    if (const auto* more = std::get_if<action::AppendList>(&due)) {
      return write_run_file(folder / "lab-data" / more->file,
                            fmt::format("{}\n", fmt::join(data.list(more->list), "\n")), true);
    }
    if (const auto* commit = std::get_if<action::DeliverCommit>(&due)) {
      TRY(deliver_commit(broker.bootstrap, *commit));
      return add_deed(folder, due);
    }
    if (is_one_of<action::AddFault, action::RemoveFault>(due)) {
      return write_run_file(folder / "faults", to_text(due) + "\n", true);
    }
    return send_input(broker.bootstrap, data, due);
  };
  auto end = run_crew(crew, data);
  TRY(broker.check());
  if (end) {
    end->began_us = began_us;
  }
  for (const std::string& tool : called_in_vain(folder / shelf_folder)) {
    TRY(add_deed(folder, action::HiddenToolCalled{tool}));
  }
  TRY(broker.stop_recorders());
  return end;
}

// Apache Kafka takes the place of a cluster's only node. It creates its internal topics itself, and
// the lab's cue adds the faults.
Result<RunEnd> run_beside_only_node(const RunPlan& plan, const LabCode& lab, RunData data,
                                    const fs::path& folder) {
  data.faults.clear();
  std::erase_if(data.topics, [](const TopicPlan& topic) { return topic.name.starts_with("__"); });
  return run_beside_broker(plan, lab, data, folder);
}

}  // namespace

fs::path evidence_path(const fs::path& runs, const std::string& id) {
  return runs / id / "evidence";
}

Fixtures fixtures_of(const LabCode& lab, const FixtureRun& run) {
  Fixtures fixtures;
  for (const auto make : lab.fixtures) {
    fixtures.push_back(make(run));
  }
  std::erase(fixtures, nullptr);
  if (lab.error_probe != nullptr) {
    fixtures.push_back(std::make_unique<ExpiryAtRestart>(run));
  }
  fixtures.push_back(program_host(run));
  return fixtures;
}

TroubleSource source_of(const kafka::Error& error) {
  return error.code == kafka::ErrorCode::KafkaStorageError || error.code == build_trouble
             ? TroubleSource::Machine
             : TroubleSource::Grader;
}

Result<RunFolder> run_solution(const LabCode& lab, const RunPlan& plan) {
  TRY(is_startable(plan.solution / "run"));
  remove_abandoned_data(plan.runs, plan.is_trial);
  TRY(check_room_to_begin(plan.runs));
  if (!plan.hold && !needs_sandbox(plan.solution)) {
    TRY(compile_ahead(plan));
  }
  RunData data = lab.make_data(plan.seed);
  data.engine = plan.kafka ? "kafka" : "";
  if (plan.is_trial && data.nodes.empty()) {  // on a cluster, the cue adds the faults
    std::erase_if(data.faults, [](const std::string& fault) {
      return !FiredFault(fault).plan().traits().is_unnoticed;
    });
  }
  auto remarks = unchecked_calls_in(plan.solution);
  remarks.merge(places_of_calls_in(plan.solution));
  if (plan.announce && remarks.contains(fixed_address_key) && data.compose.empty() && lab.run == nullptr) {
    plan.announce(msg("{} is not this run's broker. Take its address from $BOOTSTRAP", remarks.at(fixed_address_key)));
  }
  auto claimed = TRY(RunFolder::claim(plan.runs, new_run_id(lab, plan)));
  const fs::path folder = claimed.path();
  TRY(prepare(plan, lab, data, folder));
  const PlannedErrors planned_errors = planned_errors_of(lab, data);
  ErrorFolder planned(planned_errors, ErrorFolder::Keep::FirstLine);
  const bool folds = plan.announce && !plan.is_trial;
  StderrTee errors([&](std::string_view bytes) {
    return folds ? planned.pass(bytes) : std::string(bytes);
  });
  const bool replaces_node = plan.kafka && !data.nodes.empty();
  auto ended = lab.run != nullptr      ? lab.run(plan, data, folder)
               : replaces_node         ? run_beside_only_node(plan, lab, data, folder)
               : !data.nodes.empty()   ? run_beside_cluster(plan, lab, data, folder)
               : !data.compose.empty() ? run_composed(plan, data, folder)
                                       : run_beside_broker(plan, lab, data, folder);
  // A full disk is the true cause of whatever else went wrong, and it may have cut the evidence.
  TRY(check_room_to_go_on(folder));
  RunEnd end = TRY(std::move(ended));
  claimed.clean_up();
  errors.finish();
  const std::string output = plan.quiet ? read_file(folder / "program.log") : errors.finish();
  if (planned.folded_lines() > 0) {
    TRY(write_run_file(folder / "errors.log", output));
    plan.announce(msg("lines of planned errors that are not shown: {}. They are in {}",
                      planned.folded_lines(), (plan.runs / claimed.id() / "errors.log").string()));
  }
  StarterLines starter(plan.starters, plan.solution);
  end.error =
      own_error_in(output, source_files_in(plan.solution), end.starts, planned_errors,
                   [&](const std::string& file, int line) { return starter.is_own(file, line); });
  end.client = name(client_in(plan.solution));
  end.unchecked = remarks;
  TRY(finish_evidence(folder, end));
  return claimed;
}

}  // namespace kraftlab
