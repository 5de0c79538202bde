#include "labs/14_unclean_election/reader.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include "labs/14_unclean_election/schedule.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab::unclean_election {
namespace {

constexpr int64_t return_us_max =
    3'000'000;  // A reader may look at the end of the log first. It has this long to go back.

// Returns the reader's Fetch requests to broker 2 that skip the first early click.
std::vector<Fetch> skipping_fetches(const Model& model) {
  const int64_t kept = fetched(model, clicks_topic);
  const int64_t end = kept + std::ssize(early_clicks(model));
  std::vector<Fetch> fetches = model.fetches_from(clicks_topic);
  std::erase_if(fetches, [&](const Fetch& fetch) {
    return fetch.node != follower_id || fetch.offset <= kept || fetch.offset > end ||
           !fetch.took_effect();
  });
  return fetches;
}

Finding not_resumed(const Model& model, const Message& expected) {
  const bool is_over = act_is_over(model, reader_act);
  if (const auto skips = skipping_fetches(model); !skips.empty()) {
    return fail_with(
        {expected,
         msg("frame {}: it continues at offset {}, and skips {}", skips[0].frame, skips[0].offset,
             shown(early_clicks(model).at(0).value.value_or(""))),
         msg("new clicks arrived before the reader noticed the loss, so the end of the log is too "
             "far. Go back to offset 0 instead, and skip the values that you have copied"),
         death_line(model)},
        is_over || skips.back().arrived_us > skips[0].arrived_us + return_us_max);
  }
  const bool has_ended = find_program(model, reader_act, ProgramState::Is::Ended) != nullptr;
  const Message repair =
      msg("if the client reports an error about its offset, it waits for your decision. Go back to "
          "offset 0 then, and skip the values that you have copied");
  return fail_with(
      {expected, msg("the reader did not continue at broker 2"),
       has_ended ? msg("the reader ended, but has to run until the grader stops it; {}", repair)
                 : repair,
       death_line(model)},
      is_over);
}

// Whether a click that was in `seen` before that frame is sent again after it.
bool copies_again(const Model& model, Frame frame) {
  const std::vector<Record> copies = model.output(seen_topic);
  return std::ranges::any_of(copies, [&](const Record& copy) {
    return copy.frame > frame &&
           std::ranges::find(copies, copy.value, &Record::value)->frame < frame;
  });
}

// Whether a Fetch delivered this click by `until_us`. Both brokers use the same offsets, so a
// delivery counts only if it came from the broker that stored the click.
bool was_read(const Model& model, const std::optional<std::string>& value, int64_t until_us) {
  return std::ranges::any_of(model.records, [&](const Record& click) {
    return click.topic == clicks_topic && click.value == value &&
           std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
             return fetch.node == click.node && fetch.by_program() && fetch.topic == clicks_topic &&
                    fetch.delivered(click.offset) && fetch.handled_us <= until_us;
           });
  });
}

// Whether the reader has copied the day's last click, and has had time to copy the earlier ones.
bool has_copied_to_the_end(const Model& model) {
  const std::string& last = model.run.list("clicks-afternoon").back();
  return std::ranges::any_of(model.output(seen_topic), [&](const Record& copy) {
    return copy.value == last && is_recorded_by_all(model, copy.arrived_us);
  });
}

ExpectedTopic expected_copies(const Model& model) {
  ExpectedTopic wanted{seen_topic};
  for (const SendingStep& step : clicks(model).steps) {
    if (step.began_us != INT64_MAX) {
      std::ranges::copy(with_values(model.run.list(step.list)), std::back_inserter(wanted.records));
    }
  }
  for (const Record& click : early_clicks(model)) {
    wanted.records.push_back({click.value});
  }
  return wanted;
}

}  // namespace

Finding check_resumption(const Model& model, bool has_new_leader) {
  const int64_t kept = fetched(model, clicks_topic);
  const Message expected =
      msg("the reader goes on with the new leader's first new click, at offset {}", kept);
  if (!has_new_leader) {
    return not_reached(expected);
  }
  const auto resumed = resumed_at(model);
  if (!resumed) {
    return not_resumed(model, expected);
  }
  const Message saw = msg("frame {}: it continues at offset {}", resumed->frame, resumed->offset);
  if (resumed->offset == kept || !copies_again(model, resumed->frame)) {
    return pass_with(expected, saw, *resumed);
  }
  return fail_with({expected, saw,
                    msg("the reader copies old clicks again. Remember the clicks that you have "
                        "copied, and skip them"),
                    death_line(model)},
                   true);
}

Finding check_copies(const Model& model, const Message& expected) {
  const Message task =
      msg("with STEP=read, copy each value from clicks to seen, unchanged and once. "
          "Keep reading until the grader stops the program");
  const ExpectedTopic wanted = expected_copies(model);
  if (Finding surplus = check_no_surplus(model, wanted, expected, task);
      surplus.outcome == Outcome::Fail) {
    return surplus;
  }
  for (const Record& copy : model.output(seen_topic)) {
    if (!was_read(model, copy.value, copy.arrived_us)) {
      return fail_with({expected,
                        msg("frame {}: {} was sent to seen before any Fetch delivered it",
                            copy.frame, shown(copy.value.value_or(""))),
                        task,
                        {},
                        {as_found(copy)}},
                       is_recorded_by_all(model, copy.arrived_us));
    }
  }
  const auto diagnose = [&](const Difference& missing, Finding& finding) {
    const std::optional<std::string>& value = wanted.records[missing.index].value;
    if (resumed_at(model) && was_read(model, value, INT64_MAX)) {
      finding.headline = msg("the reader skipped clicks of the new leader");
      finding.saw = msg("the reader got {} from clicks, but did not copy it to seen",
                        shown(value.value_or("")));
      finding.advice =
          msg("new clicks reuse the offsets of the lost ones, so do not skip a click because of "
              "its offset")
              .as_lesson("reused-offsets");
    } else if (!diagnose_unread(model, clicks_topic, finding) ||
               !model.fetches_from(clicks_topic).empty()) {
      finding.advice = msg("{}. Start at offset 0", task);
    }
  };
  Finding finding = check_topic(model, wanted, expected, diagnose, {Difference::Kind::Missing});
  finding.final = finding.outcome == Outcome::Fail &&
                  (act_is_over(model, reader_act) || has_copied_to_the_end(model));
  return finding;
}

}  // namespace kraftlab::unclean_election
