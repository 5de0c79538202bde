// ./lab hint and ./lab solution, for the client that the learner's program uses.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/cli/lab_material.h"
#include "labs/grader/course/client_text.h"
#include "labs/grader/course/solution_client.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> sorted_files_of(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code error;  // the learner may have deleted the folder
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    if (entry.is_regular_file(error)) {
      files.push_back(entry.path());
    }
  }
  std::ranges::sort(files);
  return files;
}

// 0: another language; 1: another client; 2: only one of them is a notebook; 3: the same.
int likeness(const fs::path& reference, const fs::path& work) {
  const auto is_notebook = [](const fs::path& folder) {
    return read_file(folder / "run").contains(".ipynb");
  };
  const Client ours = client_in(reference);
  const Client theirs = client_in(work);
  if (ours != theirs) {
    return language_of(ours) == language_of(theirs) ? 1 : 0;
  }
  return is_notebook(reference) == is_notebook(work) ? 3 : 2;
}

// The code cells of a notebook, with an empty line between them.
std::string code_of_notebook(const fs::path& file) {
  const nlohmann::json notebook = nlohmann::json::parse(read_file(file));
  std::string code;
  for (const nlohmann::json& cell : notebook.at("cells")) {
    if (cell.value("cell_type", "") != "code") {
      continue;
    }
    code += code.empty() ? "" : "\n";
    for (const nlohmann::json& line : cell.at("source")) {
      code += line.get<std::string>();
    }
    code += code.ends_with('\n') ? "" : "\n";
  }
  return code;
}

ReferenceSolution read_reference(const fs::path& folder, const fs::path& work) {
  ReferenceSolution reference{.folder = folder, .is_alike = likeness(folder, work) > 0};
  for (const fs::path& file : sorted_files_of(folder)) {
    if (file.filename() != "go.mod" && file.filename() != "go.sum") {
      reference.files.emplace_back(
          file.filename(), file.extension() == ".ipynb" ? code_of_notebook(file) : read_file(file));
    }
  }
  return reference;
}

}  // namespace

std::vector<std::string> hints_of(const Places& places, const LabFiles& lab) {
  const Client client = client_in(places.work() / lab.work_name());
  const int stage = progress_of(places).stage(lab.id);
  std::vector<std::string> hints;
  while (true) {
    const fs::path file = lab.folder / "hints" / fmt::format("{}.md", hints.size() + 1);
    if (!fs::exists(file)) {
      return hints;
    }
    const std::string text = read_file(in_language(file, places.language));
    hints.push_back(adapted_text(text_for(client, text_for_stage(stage, text))));
  }
}

Result<std::vector<ReferenceSolution>> references_of(const Places& places, const LabFiles& lab) {
  if (!progress_of(places).passed(lab.id)) {
    return kafka::fail(
        kafka::ErrorCode::InvalidRequest,
        adapted("the solutions of lab {0} unlock when you pass it; until then, try ./lab hint {0}",
                lab.id));
  }
  const std::vector<fs::path> folders = reference_folders(lab);
  if (folders.empty()) {
    return kafka::fail(
        kafka::ErrorCode::InvalidRequest,
        fmt::format("this copy of the labs has no solutions for lab {}; ask your teacher", lab.id));
  }
  const fs::path work = places.work() / lab.work_name();
  std::vector<ReferenceSolution> references;
  for (const fs::path& folder : folders) {
    references.push_back(read_reference(folder, work));
  }
  const auto best = std::ranges::max_element(
      references, {}, [&](const ReferenceSolution& one) { return likeness(one.folder, work); });
  if (best != references.end()) {
    std::rotate(references.begin(), best, best + 1);
  }
  return references;
}

int show_hint(const Places& places, const std::string& wanted) {
  auto lab = find(places, wanted);
  if (!lab) {
    return refuse(lab.error().message);
  }
  Progress progress = progress_of(places);
  const std::vector<std::string> hints = hints_of(places, *lab);
  if (hints.empty()) {
    return refuse("this lab has no hints");
  }
  const int count = static_cast<int>(hints.size());
  const bool all_read = progress.hints_read(lab->id) >= count;
  const int number = all_read ? count : progress.hints_read(lab->id) + 1;
  fmt::print("{} · {} {}\n\n{}", translation_of(places)(msg("Hint {} of {}", number, count)),
             lab->id, lab->name, hints[number - 1]);
  if (!all_read && !progress.note_hint(lab->id, number)) {
    return refuse(fmt::format("cannot write to {}", places.state.string()));
  }
  return 0;
}

int show_solution(const Places& places, const std::string& wanted) {
  auto lab = find(places, wanted);
  if (!lab) {
    return refuse(lab.error().message);
  }
  auto references = references_of(places, *lab);
  if (!references) {
    return refuse(references.error().message);
  }
  const Translation words = translation_of(places);
  if (!references->empty() && references->front().is_alike) {
    fmt::print("== {}\n", short_path(places, references->front().folder));
    for (const auto& [name, text] : references->front().files) {
      fmt::print("-- {}\n{}\n", name, text);
    }
    references->erase(references->begin());
  } else {
    fmt::print("{}\n",
               words(msg("This lab has no reference solution in your program's language.")));
  }
  std::string others;
  for (const ReferenceSolution& reference : *references) {
    others += fmt::format("  {}\n", short_path(places, reference.folder));
  }
  if (!others.empty()) {
    fmt::print("{}\n{}", words(msg("Other reference solutions:")), others);
  }
  fmt::print("{}\n  {}/author/{{wrong,mistake}}_*\n", words(msg("Solutions with common mistakes:")),
             short_path(places, lab->folder));
  return 0;
}

}  // namespace kraftlab
