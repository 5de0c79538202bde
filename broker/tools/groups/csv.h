// Lines of comma separated values (RFC 4180), for --export and --from-file. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kafka {

// Splits a line into cells, and removes quotes. Apache Kafka's --export quotes every name of more
// than 24 characters.
inline std::vector<std::string> csv_cells(std::string_view line, char separator = ',') {
  std::vector<std::string> cells(1);
  bool is_quoted = false;
  for (size_t i = 0; i < line.size(); ++i) {
    if (is_quoted && line.substr(i).starts_with("\"\"")) {
      cells.back() += line[i++];
    } else if (line[i] == '"' && (is_quoted || cells.back().empty())) {
      is_quoted = !is_quoted;
    } else if (line[i] == separator && !is_quoted) {
      cells.emplace_back();
    } else {
      cells.back() += line[i];
    }
  }
  return cells;
}

// Splits a row that should have at least three cells. A spreadsheet may separate them with
// semicolons or tabs, and may add empty cells at the end. An empty row yields no cells.
inline std::vector<std::string> spreadsheet_cells(std::string_view line) {
  std::vector<std::string> cells;
  for (const char separator : {',', ';', '\t'}) {
    cells = csv_cells(line, separator);
    while (!cells.empty() && cells.back().empty()) {
      cells.pop_back();
    }
    if (cells.empty() || cells.size() >= 3) {
      break;
    }
  }
  return cells;
}

// Formats one cell, with quotes only if the text contains a comma or a quote.
inline std::string csv_cell(const std::string& text) {
  if (text.find_first_of(",\"") == std::string::npos) {
    return text;
  }
  std::string quoted = "\"";
  for (const char c : text) {
    quoted.append(c == '"' ? 2 : 1, c);
  }
  return quoted + '"';
}

}  // namespace kafka
