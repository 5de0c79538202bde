// Parses fault plans, and the faults recorded in the evidence. faults.h has the grammar. No other
// code parses the text of a fault.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "broker/base/text.h"
#include "broker/evidence/faults.h"
#include "broker/evidence/named_topics.h"

namespace kafka {
namespace {

// The separator between a fault and its step in the evidence, indexed by CrashMoment.
constexpr std::array<std::string_view, 4> moment_words = {": ", ": before ", ": after ",
                                                          ": dropped"};

// Words: a cursor that consumes the text of one fault word by word.
class Words {
 public:
  explicit Words(std::string_view text) : rest_(text) {}

  std::string_view next() {
    const size_t begin = std::min(rest_.find_first_not_of(" \t\r"), rest_.size());
    const size_t end = std::min(rest_.find_first_of(" \t\r", begin), rest_.size());
    const std::string_view word = rest_.substr(begin, end - begin);
    rest_.remove_prefix(end);
    return word;
  }
  bool take(std::string_view wanted) {
    const Words before = *this;
    if (next() == wanted) {
      return true;
    }
    *this = before;
    return false;
  }
  std::optional<int64_t> number() {
    const auto value = signed_number();
    return value && *value > 0 ? value : std::nullopt;
  }
  std::optional<int64_t> signed_number() {
    const auto value = parse_number<int64_t>(next());
    return value != 0 ? value : std::nullopt;
  }
  // Parses an optional clause such as `after 300 ms`. Returns false if `word` is followed by
  // anything other than a nonzero number and "ms".
  bool take_ms(std::string_view word, int64_t& ms) {
    if (!take(word)) {
      return true;
    }
    ms = signed_number().value_or(0);
    return ms != 0 && take("ms");
  }
  size_t left() const { return rest_.size(); }
  bool done() { return next().empty(); }
  std::string_view rest() {
    const size_t begin = std::min(rest_.find_first_not_of(" \t\r"), rest_.size());
    return std::exchange(rest_, {}).substr(begin);
  }

 private:
  std::string_view rest_;
};

Result<Fault> refuse_fault(std::string_view text, std::string_view why) {
  return fail(ErrorCode::InvalidConfig, fmt::format("kraftlab.faults: \"{}\": {}", text, why));
}

std::optional<ErrorCode> error_named(std::string_view wanted) {
  for (int code = 1; code < 200; ++code) {
    if (name(static_cast<ErrorCode>(code)) == wanted) {
      return static_cast<ErrorCode>(code);
    }
  }
  return std::nullopt;
}

// Parses the action after `then`. Returns false if it is missing.
bool take_follow_up(Words& words, Fault& fault) {
  fault.order = fault.deed = words.rest();
  Words deed(fault.deed);
  const std::string_view verb = deed.next();
  fault.then = fault.deed == "rebalance"   ? FollowUp::Rebalance
               : fault.deed == "evict"     ? FollowUp::Evict
               : fault.deed == "terminate" ? FollowUp::Terminate
                                           : FollowUp::Order;
  Words start = deed;
  if (const auto number = start.number();
      verb == "start" && number && start.done() && fault.action == FaultAction::Mark) {
    fault.then = FollowUp::Start;
    fault.act = static_cast<size_t>(*number - 1);
  } else if (fault.api == ApiKey::Produce && deed.take("leader") && deed.done()) {
    fault.then = FollowUp::OrderToReceiver;
    fault.order = verb;
  }
  return !verb.empty();
}

std::vector<std::string> topics_in(std::string_view list) {
  std::vector<std::string> topics;
  for (const auto topic : std::views::split(list, ',')) {
    topics.emplace_back(topic.begin(), topic.end());
  }
  return topics;
}

// Parses an optional `times N`. Returns false if N is not a positive number.
bool take_times(Words& words, Fault& fault) {
  fault.times = words.take("times") ? words.number().value_or(0) : fault.times;
  return fault.times > 0;
}

// Parses `in one partition [except TOPIC-N] [times N]`. Returns false if that is malformed, or if
// the fault is not an error of Produce.
bool take_one_partition(Words& words, Fault& fault) {
  fault.text_for_all = fault.text.substr(0, fault.text.size() - words.left());
  fault.topics = topics_in(fault.topic);
  const bool has_words = words.take("in") && words.take("one") && words.take("partition");
  const bool has_exception = words.take("except");
  fault.except = has_exception ? words.next() : "";
  return has_words && fault.action == FaultAction::Error && fault.api == ApiKey::Produce &&
         has_exception == fault.except.contains('-') && take_times(words, fault);
}

// Parses the options at a fault's end: `times`, `after`, `in one partition`, `by`, `for` and
// `then`.
Result<Fault> parse_options(std::string_view text, Words& words, Fault fault) {
  if (!take_times(words, fault)) {
    return refuse_fault(text, "`times` takes a positive number");
  }
  if (!words.take_ms("after", fault.after_ms) || fault.after_ms < 0) {
    return refuse_fault(text, "`after` takes milliseconds, like `after 300 ms`");
  }
  if (fault.after_ms > 0 && !fault.traits().takes_after) {
    return refuse_fault(text,
                        "`after` says when an answer comes: lose, refuse, stall, mute, twice "
                        "and mark do not take it");
  }
  if (Words(words).take("in") && !take_one_partition(words, fault)) {
    return refuse_fault(text,
                        "only an error of Produce can end with `in one partition`, which "
                        "`except TOPIC-N` and `times N` may follow");
  }
  if (!words.take_ms("by", fault.by_ms) || fault.traits().takes_by != (fault.by_ms != 0) ||
      (fault.action == FaultAction::SlowDisk && fault.by_ms < 0)) {
    return refuse_fault(text, "slow-disk and move-clock, and they alone, take `by 300 ms`");
  }
  if (!words.take_ms("for", fault.for_ms) || fault.for_ms < 0 ||
      (fault.for_ms > 0 && fault.action != FaultAction::Refuse)) {
    return refuse_fault(text, "only refuse takes a duration, like `for 5000 ms`");
  }
  if (fault.traits().takes_then && words.take("then")) {
    if (!take_follow_up(words, fault)) {
      return refuse_fault(text, "`then` needs an action");
    }
  } else if (fault.action == FaultAction::Mark) {
    return refuse_fault(text, "mark needs `then` and an action");
  }
  if (!words.done()) {
    return refuse_fault(text, "unexpected text after the fault");
  }
  if (fault.action == FaultAction::Delay && fault.after_ms == 0) {
    return refuse_fault(text, "delay needs `after N ms`");
  }
  return fault;
}

// Parses the rest of a fault after the word `at`.
Result<Fault> parse_occasion(std::string_view text, Words& words, Fault fault) {
  if (words.take("record") && fault.api == ApiKey::Produce) {
    fault.count = FaultCount::Records;
  } else if (words.take("offset") &&
             (fault.api == ApiKey::OffsetCommit || fault.api == ApiKey::TxnOffsetCommit ||
              fault.api == ApiKey::Fetch)) {
    fault.count = FaultCount::Offset;
  } else if (!words.take("request")) {
    return refuse_fault(text,
                        "`request`, `record` (of Produce) or `offset` (of a commit or Fetch) "
                        "comes after `at`");
  }
  const bool may_be_zero = fault.api == ApiKey::Fetch && fault.count == FaultCount::Offset;
  const auto nth = may_be_zero && words.take("0") ? std::optional<int64_t>(0) : words.number();
  if (!nth) {
    return refuse_fault(text, "a positive number is missing");
  }
  fault.nth = *nth;
  return parse_options(text, words, std::move(fault));
}

std::set<std::string> topics_after(std::string_view word, Words& words) {
  const std::vector<std::string> topics = topics_in(words.take(word) ? words.next() : "");
  return {topics.begin(), topics.end()};
}

// Parses the rest of a fault after the word `crash` or `reject`.
Result<Fault> parse_crash(std::string_view text, Words& words, Fault fault) {
  if (Words(words).next().contains('=')) {
    fault.programs = words.next();
  }
  fault.reading = topics_after("reading", words);
  fault.writing = topics_after("writing", words);
  if (fault.reading.empty() && fault.writing.empty()) {
    return refuse_fault(text, "crash and reject need `reading TOPIC`, `writing TOPIC`, or both");
  }
  if (words.take("from")) {
    fault.nth = words.take("record") ? words.number().value_or(0) : 0;
    fault.topic = words.take("of") ? words.next() : "";
    if (fault.nth == 0 || fault.topic.empty()) {
      return refuse_fault(text, "`from` takes a record, like `from record 5 of orders`");
    }
  }
  if (fault.action == FaultAction::Reject) {
    fault.error = rejection_error;
    return parse_options(text, words, std::move(fault));
  }
  return words.done() ? std::move(fault) : refuse_fault(text, "unexpected text after the fault");
}

// Parses the rest of a fault after the word `hold`.
Result<Fault> parse_hold(std::string_view text, Words& words, Fault fault) {
  fault.api = ApiKey::Fetch;
  fault.reading = topics_after("reading", words);
  if (fault.reading.empty() ||
      !(words.take("then") ? take_follow_up(words, fault) : words.done())) {
    return refuse_fault(text, "write `hold reading TOPIC`, or `hold reading TOPIC then ACTION`");
  }
  return fault;
}

Result<Fault> parse_fault(std::string_view text) {
  Fault fault;
  fault.text = text;
  Words words(text);
  const std::string_view action = words.next();
  const auto* named = std::ranges::find(fault_table, action, &FaultTraits::name);
  if (named == std::end(fault_table)) {
    return refuse_fault(text,
                        "lose, refuse, stall, mute, delay, twice, error NAME, fail-write, "
                        "fail-sync, slow-disk, move-clock, rebalance, hold, crash, reject or mark "
                        "comes first");
  }
  fault.action = named->action;
  if (fault.action == FaultAction::Hold) {
    return parse_hold(text, words, std::move(fault));
  }
  if (named->is_at_boundaries) {
    return parse_crash(text, words, std::move(fault));
  }
  if (fault.action == FaultAction::Error) {
    const auto error = error_named(words.next());
    if (!error) {
      return refuse_fault(text, "error takes the name of an error, like NOT_ENOUGH_REPLICAS");
    }
    fault.error = *error;
  }
  const std::string_view api = words.next();
  const auto* row = std::ranges::find(api_table, api, &ApiInfo::name);
  if (row == std::end(api_table)) {
    return refuse_fault(text, "an API's name is missing, like Produce");
  }
  fault.api = row->key;
  if (words.take("of")) {
    fault.topic = words.next();
    if (!can_name_topics(fault.api)) {
      return refuse_fault(text,
                          fmt::format("{} names no topic of clients: leave out `of TOPIC`", api));
    }
  }
  if (!words.take("at")) {
    return refuse_fault(text, "`at request N` or `at record N` is missing");
  }
  return parse_occasion(text, words, std::move(fault));
}

}  // namespace

FiredFault::FiredFault(const Fault& plan, CrashMoment moment, std::string step)
    : plan_(std::make_shared<Fault>(plan)), moment_(moment), step_(std::move(step)) {
  const bool has_more = plan.traits().is_at_boundaries;
  text_ =
      plan.text + std::string(has_more ? moment_words.at(std::to_underlying(moment)) : "") + step_;
}

FiredFault::FiredFault(std::string recorded) : text_(std::move(recorded)) {
  for (size_t i = moment_words.size(); i-- > 0;) {
    const size_t at = text_.find(moment_words[i]);
    const auto plan = at != std::string::npos ? parse_fault(text_.substr(0, at)) : Fault();
    if (plan && plan->action == (i > 0 ? FaultAction::Crash : FaultAction::Reject)) {
      *this = {*plan, static_cast<CrashMoment>(i), text_.substr(at + moment_words[i].size())};
      return;
    }
  }
  auto plan = parse_fault(text_);
  if (!plan) {
    // Lab 18 records "lose Produce", without the `at` clause.
    plan = parse_fault(text_ + " at request 1");
  }
  Fault known = plan && plan->action != FaultAction::Crash ? std::move(*plan) : Fault();
  known.text = text_;
  plan_ = std::make_shared<Fault>(std::move(known));
}

const Fault& FiredFault::plan() const {
  static const Fault none;
  return plan_ ? *plan_ : none;
}

bool FiredFault::is(FaultAction action) const {
  return plan_ && plan_->action == action;
}

bool FiredFault::is_at_delivery() const {
  return step_.starts_with(delivery_words);
}

Result<FaultPlan> FaultPlan::parse(std::string_view text) {
  FaultPlan plan;
  while (!text.empty()) {
    const size_t end = std::min(text.find_first_of(";\n"), text.size());
    std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    if (line.empty()) {
      continue;
    }
    auto fault = TRY(parse_fault(line));
    plan.add(std::move(fault));
  }
  return plan;
}

}  // namespace kafka
