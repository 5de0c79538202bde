#include "labs/cli/modernize/modernize.h"

#include <algorithm>
#include <cctype>

#include "labs/cli/modernize/commands.h"

namespace kraftlab {
namespace {

bool looks_like_compose(std::string_view text) {
  return text.starts_with("services:") || text.contains("\nservices:") ||
         text.contains("\n  image:") || text.contains("\n    image:");
}

}  // namespace

Result<Modernized> modernize(std::string_view text, std::string_view name,
                             const ReadFile& read_file) {
  std::string ending(name.substr(std::min(name.rfind('.'), name.size())));
  std::ranges::transform(ending, ending.begin(), [](unsigned char c) { return std::tolower(c); });
  const bool is_batch = ending == ".bat" || ending == ".cmd";
  const bool is_script = is_batch || ending == ".sh" || text.starts_with("#!");
  if (ending == ".yml" || ending == ".yaml" ||
      (ending != ".properties" && !is_script && looks_like_compose(text))) {
    return todays_compose(text, read_file);
  }
  if (ending == ".properties" || (!is_script && looks_like_properties(text))) {
    auto made = TRY(todays_properties(text));
    return Modernized{.text = std::move(made)};
  }
  Rewritten made = todays_script(text, is_batch ? Place::BatchFile : Place::Machine);
  return Modernized{.text = std::move(made.text), .is_of_kafka = !made.why.empty()};
}

}  // namespace kraftlab
