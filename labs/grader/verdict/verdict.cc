#include "labs/grader/verdict/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <nlohmann/json.hpp>

#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/output_signs.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

struct Paint {
  const char* begin;
  const char* end;
};

Paint paint(Outcome outcome, const Style& style) {
  if (!style.colour) {
    return {"", ""};
  }
  switch (outcome) {
    case Outcome::Pass:
      return {"\x1b[1;32m", "\x1b[0m"};
    case Outcome::Fail:
      return {"\x1b[1;31m", "\x1b[0m"};
    case Outcome::Inconclusive:
      break;
  }
  return {"\x1b[1;33m", "\x1b[0m"};
}

constexpr size_t label_columns = 10;

void add_line(std::string& out, const Style& style, const Message& name, const Message& text) {
  if (!text.empty()) {
    const std::string label = style.words(name);
    const size_t gap = label_columns - std::min(label_columns - 1, columns_in(label));
    out += label + std::string(gap, ' ') + folded(style.words(text), style.columns, label_columns) +
           "\n";
  }
}

void add_more(std::string& out, const Style& style, const std::vector<VerdictLine>& more) {
  for (const VerdictLine& line : more) {
    add_line(out, style, line.label, line.text);
  }
}

Message error_line(const ProgramError& error) {
  return error.file.empty() ? verbatim(error.text)
                            : msg("{}, line {}: {}", error.file, error.line, error.text);
}

void add_ending(std::string& out, const Style& style, const Verdict& verdict) {
  add_line(out, style, msg("error"), error_line(verdict.error));
  add_line(out, style, msg("program"),
           verdict.ending == Ending::DidNotCompile ? Message() : verdict.program);
}

// Why a prediction was wrong, in a lab that passes the program nevertheless.
Message correction_in(const Finding& finding) {
  return finding.outcome == Outcome::Pass && !finding.question.empty() ? finding.advice : Message();
}

std::string render_pass(const Verdict& verdict, const Style& style,
                        const std::vector<VerdictLine>& more) {
  constexpr size_t indent = 7;
  const auto [begin, end] = paint(Outcome::Pass, style);
  std::string out;
  for (const Finding& finding : verdict.findings) {
    out += fmt::format("{}  {}\n", padded(finding.rule, verdict.findings.back().rule.size()),
                       folded(style.words(finding.sentence), style.columns, indent));
    if (!finding.saw.empty()) {
      out +=
          std::string(indent, ' ') + folded(style.words(finding.saw), style.columns, indent) + "\n";
    }
  }
  for (const Finding& finding : verdict.findings) {
    add_line(out, style, msg("look at"), correction_in(finding));
  }
  add_line(out, style, msg("proved"), verbatim(style.words(verdict.proved)));
  add_ending(out, style, verdict);
  add_line(out, style, msg("stored"), verdict.graded_by());
  add_line(out, style, msg("evidence"), verbatim(adapted("./lab evidence {}", verdict.run_id)));
  add_more(out, style, more);
  return out + fmt::format("{}PASS{}  {} {}   seed {}\n", begin, end, verdict.lab, verdict.title,
                           verdict.seed);
}

// What follows the word FAIL. The seed moves to the next line as a whole.
std::string fail_heading(const Verdict& verdict, const Finding& finding, const Style& style) {
  constexpr size_t indent = 4;  // the width of FAIL
  const std::string number = finding.rule.substr(finding.rule.find('.') + 1);
  const std::string rule =
      verdict.ended_early() ? "" : fmt::format(" · {} {}", style.words(msg("rule")), number);
  const std::string head = folded(fmt::format("  {} {}{}: {}", verdict.lab, verdict.title, rule,
                                              style.words(verdict.headline())),
                                  style.columns, indent);
  const size_t newline = head.rfind('\n');
  const size_t used =
      newline == head.npos ? indent + columns_in(head) : columns_in(head.substr(newline + 1));
  const std::string gap = "   ";
  const std::string seed = fmt::format("seed {}", verdict.seed);
  const bool fits = style.columns == 0 || used + gap.size() + seed.size() <= style.columns;
  return head + (fits ? gap : "\n" + std::string(indent, ' ')) + seed;
}

std::string render_early_end(const Verdict& verdict, const Finding& finding, const Style& style) {
  const auto [begin, end] = paint(Outcome::Fail, style);
  std::string out = fmt::format("{}FAIL{}{}\n", begin, end, fail_heading(verdict, finding, style));
  add_ending(out, style, verdict);
  add_line(out, style, msg("stored"), verdict.graded_by());
  add_line(out, style, msg("next"), msg("correct that, then ./lab grade {}", verdict.lab));
  return out;
}

Message new_run_advice(const Verdict& verdict) {
  return msg("./lab grade {} makes a new run; a lab that you have passed stays passed",
             verdict.lab);
}

std::string render_fail(const Verdict& verdict, const Finding& finding, const Style& style,
                        const std::vector<VerdictLine>& more) {
  const auto [begin, end] = paint(Outcome::Fail, style);
  std::string out = finding.bytes.empty() ? "" : style.words(finding.bytes) + "\n\n";
  out += fmt::format("{}FAIL{}{}\n", begin, end, fail_heading(verdict, finding, style));
  add_line(out, style, msg("stages"), finding.stages);
  // The rule may have failed only because of the error.
  const bool is_error_first =
      verdict.crashed() || verdict.is_own_error || unflushed_records_in(verdict.error.text) > 0;
  add_line(out, style, msg("program"),
           verdict.crashed() && verdict.error.text.empty() ? verdict.program : Message());
  add_line(out, style, msg("error"), is_error_first ? error_line(verdict.error) : Message());
  add_line(out, style, msg("fault"), finding.fault);
  add_line(out, style, msg("expected"), finding.expected);
  add_line(out, style, msg("saw"), finding.saw);
  add_line(out, style, msg("error"), is_error_first ? Message() : error_line(verdict.error));
  add_line(out, style, msg("program"), verdict.crashed() ? Message() : verdict.program);
  add_line(out, style, msg("look at"), finding.advice);
  for (const Finding& other : verdict.findings) {
    const bool is_wrong_too = !finding.question.empty() && !other.question.empty() && &other != &finding &&
                              other.outcome == Outcome::Fail;
    add_line(out, style, msg("also"),
             is_wrong_too ? joined({verbatim(other.rule), other.saw}, ": ") : Message());
  }
  add_line(out, style, msg("stored"), verdict.graded_by());
  // Since a stored verdict, the lab's rules may have got other numbers, and its seeds other data.
  add_line(out, style, msg("next"),
           verdict.is_stored ? new_run_advice(verdict)
                             : verbatim(adapted("./lab explain {}   ·   ./lab hint {}",
                                                finding.rule, verdict.lab)));
  add_line(out, style, msg("evidence"), verbatim(adapted("./lab evidence {}", verdict.run_id)));
  if (!verdict.is_stored) {
    add_line(out, style, msg("again"),
             msg("./lab grade {} --seed {}   the same data and faults", verdict.lab, verdict.seed));
  }
  add_more(out, style, more);
  return out;
}

Message next_after_inconclusive(const Verdict& verdict) {
  if (verdict.trouble_source == TroubleSource::OtherTask) {
    return new_run_advice(verdict);
  }
  if (verdict.trouble_source == TroubleSource::Time) {
    return msg("close other programs, shorten your program's pauses, then grade again");
  }
  if (verdict.trouble_source == TroubleSource::Machine) {
    return msg("this is a problem of this machine, not of your solution; fix it, then grade again");
  }
  if (verdict.trouble_source == TroubleSource::Program) {
    return msg("change that, or the grader cannot see what your program does");
  }
  return msg("this is a problem in the grader, not in your solution; run the same command again");
}

nlohmann::json records_of(const Finding& finding) {
  nlohmann::json records = nlohmann::json::array();
  for (const FoundRecord& record : finding.records) {
    records.push_back({{"topic", record.topic},
                       {"partition", record.partition},
                       {"offset", record.offset},
                       {"frame", record.frame},
                       {"value", record.value}});
  }
  return records;
}

nlohmann::json linked(const Message& message, const Translation& words) {
  constexpr std::string_view mark = "\x1f";
  nlohmann::json parts = nlohmann::json::array();
  for (const std::string& part : split_at(mark.front(), words(message, mark))) {
    const auto frame = parts.size() % 2 == 1 ? number_in(part, 1, INT_MAX) : std::nullopt;
    parts.push_back(frame ? nlohmann::json(*frame) : nlohmann::json(part));
  }
  return parts;
}

// `words`: null for programs, which get English.
std::string verdict_json(const Verdict& verdict, const Translation* words) {
  const auto text = [&](const Message& one) {
    return words != nullptr ? (*words)(one) : one.english();
  };
  const auto text_of_id = [&](const std::string& id) {
    return words != nullptr ? (*words)(id) : id;
  };
  nlohmann::json findings = nlohmann::json::array();
  for (const Finding& finding : verdict.findings) {
    findings.push_back({{"rule", finding.rule},
                        {"sentence", text_of_id(finding.sentence)},
                        {"headline", text(finding.headline)},
                        {"outcome", name(finding.outcome)},
                        {"fault", text(finding.fault)},
                        {"expected", text(finding.expected)},
                        {"saw", text(finding.saw)},
                        {"advice", text(finding.advice)},
                        {"names", text(finding.names)},
                        {"frames", frames_of(finding)},
                        {"records", records_of(finding)}});
    if (!finding.bytes.empty()) {
      findings.back()["bytes"] = text(finding.bytes);
    }
    if (const Message correction = correction_in(finding); !correction.empty()) {
      findings.back()["correction"] = text(correction);
    }
    if (words != nullptr) {
      findings.back()["linked"] = {{"saw", linked(finding.saw, *words)},
                                   {"fault", linked(finding.fault, *words)},
                                   {"advice", linked(finding.advice, *words)}};
    }
  }
  const ProgramError& error = verdict.error;
  return nlohmann::json{
      {"version", 1},
      {"lab", verdict.lab},
      {"title", verdict.title},
      {"seed", verdict.seed},
      {"run", verdict.run_id},
      {"outcome", name(verdict.outcome)},
      {"headline", text(verdict.headline())},
      {"proved", verdict.outcome == Outcome::Pass ? text_of_id(verdict.proved) : ""},
      {"recorded_outcome", verdict.recorded_outcome},
      {"lab_version", verdict.lab_version},
      {"graded_by", text(verdict.graded_by())},
      {"trouble", text(verdict.trouble)},
      {"ending", name(verdict.ending)},
      {"ending_text", text(ending_text(verdict))},
      {"program", text(verdict.program)},
      {"first_error", {{"text", error.text}, {"file", error.file}, {"line", error.line}}},
      {"ended_early", verdict.ended_early()},
      {"is_own_error", verdict.is_own_error},
      {"findings", findings}}
      .dump(2, ' ', false, nlohmann::json::error_handler_t::replace);  // a value may be any bytes
}

}  // namespace

std::string_view name(Outcome outcome) {
  switch (outcome) {
    case Outcome::Pass:
      return "PASS";
    case Outcome::Fail:
      return "FAIL";
    case Outcome::Inconclusive:
      break;
  }
  return "INCONCLUSIVE";
}

int exit_status(Outcome outcome) {
  switch (outcome) {
    case Outcome::Pass:
      return 0;
    case Outcome::Fail:
      return 1;
    case Outcome::Inconclusive:
      break;
  }
  return 2;
}

const Finding* Verdict::decisive() const {
  for (const Finding& finding : findings) {
    if (finding.outcome == outcome && outcome != Outcome::Pass) {
      return &finding;
    }
  }
  return nullptr;
}

Message Verdict::headline() const {
  const Finding* failed = outcome == Outcome::Fail ? decisive() : nullptr;
  if (failed == nullptr || !ended_early()) {
    return failed != nullptr ? failed->headline : Message();
  }
  return own_error;
}

Message Verdict::graded_by() const {
  if (!is_stored) {
    return {};
  }
  const Message graded = msg("graded by version {} of the lab, and not judged again", lab_version);
  return findings.empty() && trouble.empty() ? msg("{}; only the outcome was stored", graded)
                                             : graded;
}

std::vector<uint64_t> judged_frames_of(Finding finding) {
  for (const uint64_t frame : finding.fault.frames()) {
    std::erase(finding.stored_frames, frame);
  }
  finding.fault = {};
  return frames_of(finding);
}

std::vector<uint64_t> frames_of(const Finding& finding) {
  std::vector<uint64_t> frames;
  const auto add = [&](uint64_t frame) {
    if (frame != 0 && std::ranges::find(frames, frame) == frames.end()) {
      frames.push_back(frame);
    }
  };
  std::ranges::for_each(finding.stored_frames, add);
  std::ranges::for_each(finding.saw.frames(), add);
  std::ranges::for_each(finding.fault.frames(), add);
  std::ranges::for_each(finding.records, add, &FoundRecord::frame);
  std::ranges::for_each(finding.witness, add);
  return frames;
}

std::string render(const Verdict& verdict, const Style& style,
                   const std::vector<VerdictLine>& more) {
  if (verdict.outcome == Outcome::Pass) {
    return render_pass(verdict, style, more);
  }
  const Finding* finding = verdict.decisive();
  if (verdict.outcome == Outcome::Fail && finding != nullptr) {
    return verdict.ended_early() ? render_early_end(verdict, *finding, style)
                               : render_fail(verdict, *finding, style, more);
  }
  // The verdict is inconclusive, or a failure of which only the outcome was stored.
  const auto [begin, end] = paint(verdict.outcome, style);
  std::string out = fmt::format("{}{}{}  {} {}   seed {}\n", begin, name(verdict.outcome), end,
                                verdict.lab, verdict.title, verdict.seed);
  add_line(out, style, msg("why"),
           finding != nullptr && verdict.trouble.empty() ? finding->saw : verdict.trouble);
  add_line(out, style, msg("stored"), verdict.graded_by());
  add_line(out, style, msg("next"), next_after_inconclusive(verdict));
  add_more(out, style, more);
  return out;
}

std::string render_ending(const Verdict& verdict, const Style& style) {
  std::string out = folded(style.words(ending_text(verdict)), style.columns, 0) + "\n";
  add_ending(out, style, verdict);
  return out;
}

std::string to_json(const Verdict& verdict) {
  return verdict_json(verdict, nullptr);
}

std::string to_page_json(const Verdict& verdict, const Translation& words) {
  return verdict_json(verdict, &words);
}

}  // namespace kraftlab
