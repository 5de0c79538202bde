#include "labs/18_own_broker/notes.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <utility>

#include "labs/18_own_broker/hex_dump.h"
#include "labs/grader/model/history.h"

namespace kraftlab::own_broker {
namespace {

// The evidence's format for each Note::Kind: `before`, the number, `after`, the name, and then the
// bytes. Stored runs have these words, so they must not change.
struct Wording {
  std::string_view before;
  std::string_view after;
};
constexpr auto wordings =
    std::to_array<Wording>({{"The recorder listens on port ", ""},
                            {"Stage ", ": "},
                            {"All ", " stages are done"},
                            {"Nothing listens on port ", ""},
                            {"Frame ", " has no proper answer: "},
                            {"The grader reads ", " bytes in the log of "},
                            {"The grader adds ", " bytes of a torn batch to "},
                            {"The grader gives up after ", " s: "}});

}  // namespace

std::string_view name(Breakdown breakdown) {
  constexpr auto names = std::to_array<std::string_view>(
      {"connection refused", "connection closed", "too late", "impossible size", "surplus bytes"});
  return names.at(std::to_underlying(breakdown));
}

std::string to_text(const Note& note) {
  const Wording& words = wordings.at(std::to_underlying(note.kind));
  return fmt::format("{}{}{}{}{}{}", words.before, note.number, words.after, note.name,
                     note.bytes.empty() ? "" : deed_bytes_mark, to_hex(note.bytes));
}

std::optional<Note> note_in(std::string_view deed) {
  for (uint8_t kind = 0; const Wording& words : wordings) {
    Note note{static_cast<Note::Kind>(kind++)};
    if (!deed.starts_with(words.before)) {
      continue;
    }
    const char* end = deed.data() + deed.size();
    std::string_view rest(std::from_chars(deed.data() + words.before.size(), end, note.number).ptr,
                          end);
    if (!rest.starts_with(words.after)) {
      continue;
    }
    rest.remove_prefix(words.after.size());
    const size_t mark = rest.find(deed_bytes_mark);
    note.name = rest.substr(0, mark);
    if (mark != std::string_view::npos) {
      note.bytes = from_hex(rest.substr(mark + deed_bytes_mark.size()));
    }
    return note;
  }
  return std::nullopt;
}

}  // namespace kraftlab::own_broker
