// What the commands of `kraftlab` share: refusing, reading files, finding labs and runs.
#pragma once

#include <filesystem>
#include <string>

#include "labs/cli/commands.h"
#include "labs/grader/course/catalog.h"
#include "labs/grader/course/progress.h"
#include "labs/grader/language/language.h"
#include "labs/grader/model/history.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Says why on stderr; the exit status of a refused command. Where JSON was asked for, it stands on
// stdout as well: {"version": 1, "error": "..."}.
int refuse(const std::string& message, bool json = false);

Style style_of_output();

void show_verdict(const Places& places, const Verdict& verdict, bool json,
                  const std::vector<VerdictLine>& more = {});
// The address of a page, such as "/labs", with the token if reading needs one. Empty: no console runs.
std::string console_url(const Places& places, const std::string& path = "");
// How to see the run, opened at the frame that decided it.
VerdictLine link_to(const Places& places, const Verdict& verdict);

// How wide the output is: COLUMNS, else the terminal's width, else 80.
size_t columns_of_output();

// The translation into the chosen language: the command's words, and with a lab its texts.
Translation translation_of(const Places& places, const LabFiles* lab = nullptr);
std::vector<std::string> translated_languages();  // "bn", "ru"

// The lab that a person named; an Error says what to type instead.
Result<LabFiles> find(const Places& places, const std::string& wanted);

// The id of the named lab, which becomes the current one; without a name, that of the current lab.
Result<std::string> select_lab(const Places& places, const std::string& wanted);

Progress progress_of(const Places& places);

// Recordings that are of no lab: those of failed tests, and the files that the console was given.
std::filesystem::path recordings_folder(const Places& places);

// A run's id, a lab or a seed (its latest run is taken), a recording's name, or an evidence file.
Result<std::filesystem::path> find_evidence(const Places& places, const std::string& run);
Result<History> load_run(const Places& places, const std::string& run);

}  // namespace kraftlab
