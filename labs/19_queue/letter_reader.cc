#include "labs/19_queue/letter_reader.h"

#include <fmt/format.h>

#include "labs/19_queue/dead_letters.h"
#include "labs/19_queue/setup.h"
#include "labs/grader/model/dead_letter_view.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/grader/verdict/check.h"
#include "labs/local/os/text_file.h"
#include "protocol/api/01_fetch.h"

namespace kraftlab {
namespace {

class QueueLetterReader : public RunFixture {
 public:
  using RunFixture::RunFixture;

  Result<> finish() override {
    const auto history = read_history(read_file(run_.folder / "evidence"));
    if (!history || history->full) {
      return {};  // The verdict reports such a file.
    }
    const auto letters = read_letters(offsets_due_for_letters(model_of(*history)));
    TRY(with_reason(letters, "the grader could not read dlq.orders"));
    for (const QueueLetter& letter : *letters) {
      TRY(add_deed(run_.folder, action::Note{line_of(letter)}));
    }
    return {};
  }

 private:
  // Waits for a letter of each offset, because the broker confirms a REJECT before it writes one.
  [[nodiscard]] kafka::ToolResult<std::vector<QueueLetter>> read_letters(
      std::set<std::string> missing) const {
    constexpr int16_t last_version_with_topic_names = 12;
    constexpr int64_t wait_ms_max = 20'000;  // The broker's own attempts take 15 s.
    std::vector<QueueLetter> letters;
    auto client = TRY(grader_client(run_.bootstrap, "", {}));
    for (kafka::Patience patience(wait_ms_max); !missing.empty();) {
      kafka::FetchRequest request;
      request.topics = {
          {.topic = queue_letters_topic, .partitions = {{.partition_max_bytes = 1 << 16}}}};
      const auto response = TRY(client.ask<kafka::FetchResponse>(kafka::any_node, request,
                                                                 last_version_with_topic_names));
      letters = queue_letters_in(response);
      for (const QueueLetter& letter : letters) {
        missing.erase(letter.source_offset);
      }
      if (!missing.empty() && !patience.wait()) {
        break;
      }
    }
    return letters;
  }

  static std::string line_of(const QueueLetter& letter) {
    return fmt::format("Dead letter of offset {}, delivery {}: {}", letter.source_offset,
                       letter.delivery_count, shown(letter.value));
  }
};

}  // namespace

std::unique_ptr<RunFixture> queue_letter_reader(const FixtureRun& run) {
  return std::make_unique<QueueLetterReader>(run);
}

}  // namespace kraftlab
