// The Markdown files of labs and notes, and their diagrams: ![alternative text](NAME.svg).
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/local/os/places.h"

namespace kraftlab {

// Reads a Markdown file in any usual encoding. If the file cannot be decoded, the reader gets the
// reason as its text.
std::string read_markdown(const std::filesystem::path& file);

struct NumberedItem {
  // The item as one line, beginning with the title. Of its markup, only `code` remains.
  std::string text;
  std::string title = {};     // The bold sentence that begins the item, with its full stop.
  std::string example = {};   // The item's code blocks that name their language.
  std::string language = {};  // The programming language of the example.
};

// The items of the numbered list under a heading "## ...".
std::vector<NumberedItem> numbered_items_under(const std::vector<std::string>& headings,
                                               const std::string& markdown);

// For the terminal: each diagram becomes its alternative text.
std::string without_diagrams(const std::string& markdown);

// Rewrites the diagrams' links for a copy in another folder. `origin` is the path from there to the
// original's folder.
std::string with_linked_diagrams(const std::string& markdown, const std::filesystem::path& origin);

// For the console: each diagram becomes a data: URL, so that no address of the console serves an SVG
// document, which could run scripts. One that is missing, too large, or outside the notes and the labs
// becomes its alternative text. `folder` is that of the text.
std::string with_embedded_diagrams(const std::string& markdown, const Places& places,
                                   const std::filesystem::path& folder);

}  // namespace kraftlab
