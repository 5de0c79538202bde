#include "labs/drills/engine/views.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "broker/base/text.h"
#include "labs/cli/command_kit.h"
#include "labs/drills/engine/lifecycle.h"
#include "labs/drills/engine/services.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"

namespace kraftlab::drills {
namespace {

constexpr int64_t history_ms = 600'000;
constexpr int64_t history_step_ms = 10'000;

std::string state_name(State state) {
  constexpr std::array names = {"ok", "not-yet", "harmed"};
  return names.at(std::to_underlying(state));
}

// ./lab becomes the installed command. The links stay relative, because the console resolves them.
std::string with_command(const std::string& text) {
  const auto& installed = installation();
  return installed ? adapted_text({.command = installed->command, .root = "/dev/null"}, text)
                   : text;
}

Json with_commands(const std::vector<std::string>& texts) {
  Json all = Json::array();
  for (const std::string& text : texts) {
    all.push_back(with_command(text));
  }
  return all;
}

Json summary_of(const Drill& drill, const Texts& texts) {
  return {{"name", drill.name},
          {"complaint", drill.complaint},
          {"title", texts("complaints." + drill.complaint)},
          {"difficulty", drill.difficulty},
          {"minutes", drill.minutes},
          {"ends_course", drill.ends_course}};
}

void add_numbers(const Attempt& attempt, Json& view) {
  const Ledger ledger = read_ledger(attempt.shop());
  const int64_t now_ms = kafka::wall_clock_ms();
  const int64_t opened_ms =
      kafka::parse_number<int64_t>(read_file(attempt.shop() / "open")).value_or(0);
  const auto [confirmed, failing, shipped, waiting] = ledger.numbers_at(now_ms, opened_ms);
  view["numbers"] = {
      {"confirmed", confirmed}, {"failing", failing}, {"shipped", shipped}, {"waiting", waiting}};
  const auto add_sample = [&](int64_t at_ms) {
    const ShopNumbers then = ledger.numbers_at(at_ms, opened_ms);
    view["history"].push_back(
        {{"ago_s", (now_ms - at_ms) / 1000}, {"failing", then.failing}, {"waiting", then.waiting}});
  };
  // The history leaves out the setup, whose bursts of orders would look like a symptom. Its samples
  // have fixed times, so that the past does not change from one status to the next.
  const int64_t skipped = std::max<int64_t>(0, now_ms - history_ms - opened_ms) / history_step_ms;
  for (int64_t at_ms = opened_ms + skipped * history_step_ms; at_ms < now_ms;
       at_ms += history_step_ms) {
    add_sample(at_ms);
  }
  add_sample(now_ms);
}

// Nothing for a stored finding that today's catalog no longer has.
std::optional<std::string> finding_text(const Attempt& attempt, const Finding& finding,
                                        const Texts& texts) {
  const std::string& code = finding.code;
  if (!finding.unchecked_because.empty()) {
    const std::string line = texts.has("unchecked.what." + code) ? code : "rules";
    return texts("unchecked.text", {{"what", texts("unchecked.what." + line)},
                                    {"why", texts("unchecked.why." + finding.unchecked_because)}});
  }
  const size_t hyphen = code.rfind('-');
  const Variables variables = {{"value", std::to_string(finding.value)},
                               {"example", std::to_string(finding.example)},
                               {"name", code.substr(0, hyphen)}};
  const auto& of_guards =
      finding.state == State::Ok ? attempt.drill.successes : attempt.drill.violations;
  if (of_guards.contains(code)) {
    return expanded(of_guards.at(code), variables);
  }
  const std::string key = hyphen == std::string::npos
                              ? fmt::format("findings.{}.{}", code, state_name(finding.state))
                              : "named_findings." + code.substr(hyphen + 1);
  return texts.has(key) ? std::optional(texts(key, variables)) : std::nullopt;
}

}  // namespace

DrillResult<Json> list_view(const Places& places, const Texts& texts) {
  const Progress progress = progress_of(places);
  const auto attempt = Attempt::load_running(places);
  Json view = {{"drills", Json::array()},
               {"complaints", Json::array()},
               {"running", attempt ? Json(attempt->drill.name) : Json()}};
  std::set<std::string> complaints;
  const auto drills = TRY(load_drills(places));
  for (const Drill& drill : drills) {
    Json row = summary_of(drill, texts);
    row["passed"] = progress.passed(progress_name(drill.name));
    if (complaints.insert(drill.complaint).second) {
      view["complaints"].push_back({{"id", drill.complaint}, {"title", row["title"]}});
    }
    view["drills"].push_back(row);
  }
  return view;
}

Json status_view(const Attempt& attempt, const Texts& texts) {
  const Drill& drill = attempt.drill;
  const auto verdict = attempt.last_verdict();
  Json view = summary_of(drill, texts);
  view.update(hints_view(attempt));
  view.update(
      Json{{"state", attempt.is_running() ? "running" : "interrupted"},
           {"seed", attempt.seed},
           {"ticket", with_command(drill.ticket)},
           {"task", with_command(drill.task)},
           {"rules", with_commands(drill.rules)},
           {"folded_rules", with_commands(drill.folded_rules)},
           {"bootstrap", attempt.bootstrap()},
           {"commands", with_commands({R"sh(eval "$(./lab env)")sh",
                                       "kafka-topics.sh --bootstrap-server $BOOTSTRAP --list"})},
           {"folder", short_path(attempt.places, attempt.folder())},
           {"last_check", verdict ? verdict_view(attempt, *verdict, texts) : Json()},
           {"review_open", is_review_open(attempt)}});
  for (int node = 1; node <= drill_nodes; ++node) {
    view["metrics"].push_back(
        fmt::format("http://127.0.0.1:{}/metrics", attempt.metrics_port(node)));
  }
  for (const ServiceDefinition& service : drill.services) {
    view["services"].push_back(service_view(attempt, service));
  }
  add_numbers(attempt, view);
  return view;
}

Json verdict_view(const Attempt& attempt, const DrillVerdict& verdict, const Texts& texts) {
  const std::string name = verdict.state == State::Ok ? "passed" : state_name(verdict.state);
  const bool is_unrecorded = verdict.state == State::Ok && attempt.has_given_up();
  Json view = {{"verdict", name},
               {"headline", texts("verdicts." + name + ".headline")},
               {"advice", texts("verdicts." + name + (is_unrecorded ? ".unrecorded" : ".advice"))},
               {"findings", Json::array()}};
  for (const Finding& finding : verdict.findings) {
    if (const auto text = finding_text(attempt, finding, texts)) {
      const bool is_checked = finding.unchecked_because.empty();
      view["findings"].push_back({{"code", finding.code},
                                  {"state", is_checked ? state_name(finding.state) : "not-checked"},
                                  {"text", *text}});
    }
  }
  return view;
}

Json hints_view(const Attempt& attempt) {
  std::vector<std::string> shown = attempt.drill.hints;
  shown.resize(std::min(shown.size(), attempt.hints_shown()));
  return {{"hints", with_commands(shown)}, {"hints_total", attempt.drill.hints.size()}};
}

Json review_view(const Attempt& attempt, const Texts& texts) {
  Json sections = Json::array();
  for (const ReviewSection& section : attempt.drill.review) {
    sections.push_back({{"id", section.id},
                        {"title", texts("review." + section.id)},
                        {"text", with_command(section.text)},
                        {"commands", with_commands(section.commands)}});
    if (!section.finding.empty()) {
      sections.back()["finding"] = section.finding;
    }
  }
  return {{"sections", sections}};
}

Json service_view(const Attempt& attempt, const ServiceDefinition& service) {
  return {{"name", service.name},
          {"state", service_state(attempt, service.name)},
          {"about", service.about}};
}

Json error_view(const DrillError& error, const Texts& texts) {
  const std::string key = "errors." + error.code;
  return {{"code", error.code},
          {"error", texts(key + ".what", error.variables)},
          {"next", with_command(texts(key + ".next", error.variables))}};
}

bool is_review_open(const Attempt& attempt) {
  const auto verdict = attempt.last_verdict();
  return attempt.has_given_up() || attempt.has_passed() ||
         (verdict && verdict->state != State::NotYet);
}

}  // namespace kraftlab::drills
