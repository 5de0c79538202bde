// A recorded run as the JSON document that the console's page draws:
//
//   run      what the run was about (run_data.h), without long lists; null for a recording that is
//            of no lab
//   end      how the learner's program ended; null: the run was cut short, or still goes on
//   verdict  as `./lab replay --json` prints it; null without a lab. Each finding has the frames that
//            it names; the first one decided it. to_page_json() says what it has in addition
//   is_plain whether the picture leaves out groups and producer ids
//   task_end_us  when the error probe or the stop of a cluster's nodes began; null: neither did
//   clock_topic  the topic whose records move the broker's clock; null: none did
//   pictures data for the drawings next to the story: pictures/pictures.h
//   entries  what the brokers recorded, in its order: run_entries.h says what each kind holds
//   story    the clients, and the rows that tell the entries: story_builder.h
//
// The page reads the packed form (packer.h), and asks for a whole exchange when it shows one.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "broker/evidence/format.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

enum class EntryForm { Whole, Packed };

// `verdict`: null if there is none.
std::string run_document(const std::vector<kafka::evidence::Entry>& entries, const Verdict* verdict,
                         EntryForm form = EntryForm::Whole, const Translation& words = {});

// One exchange of that document, whole. Empty if the run has no such frame.
std::string exchange_document(std::span<const kafka::evidence::Entry> entries, uint64_t frame);

}  // namespace kraftlab
