#include "labs/grader/course/client_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <vector>

#include "broker/base/text.h"

namespace kraftlab {
namespace {

struct Alternative {
  std::string marker;
  std::string text;
};

int fit_of(Client client, std::string_view marker) {
  const auto names = [&](std::string_view word) {
    return marker.contains(fmt::format(" {} ", word));
  };
  return names(name(client)) ? 2 : names(language_of(client)) ? 1 : 0;
}

std::string best_for(Client client, const std::vector<Alternative>& alternatives) {
  const auto fit = [&](const Alternative& one) { return fit_of(client, one.marker); };
  return alternatives.empty() ? "" : std::ranges::max_element(alternatives, {}, fit)->text;
}

}  // namespace

std::string text_for_stage(int stage, const std::string& text) {
  const std::string marker = fmt::format("<!-- stage {} -->\n", stage);
  const size_t found = text.find(marker);
  if (found == std::string::npos) {
    return text;
  }
  const size_t begin = found + marker.size();
  return text.substr(begin, text.find("<!-- stage ", begin) - begin);
}

bool has_part_for(Client client, const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (kafka::trim(line).starts_with("<!-- for ") && fit_of(client, kafka::trim(line)) > 0) {
      return true;
    }
  }
  return !text.contains("<!-- for ");
}

std::string text_for(Client client, const std::string& text) {
  std::string kept;
  std::vector<Alternative> alternatives;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string_view marker = kafka::trim(line);
    if (marker == "<!-- for all -->") {
      kept += best_for(client, alternatives);
      alternatives.clear();
    } else if (marker.starts_with("<!-- for ") && marker.ends_with(" -->")) {
      alternatives.push_back({std::string(marker)});
    } else {
      (alternatives.empty() ? kept : alternatives.back().text) += line + "\n";
    }
  }
  return kept + best_for(client, alternatives);
}

}  // namespace kraftlab
