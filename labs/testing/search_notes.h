// Notes on what a fault search cannot cover, because the run without faults did not do it. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// The program that got this delivery committed nothing, or ended before auto-commit could run.
void note_missing_commits(const Model& model, const Fetch& delivery, bool is_member,
                          std::set<std::string>& notes);

// `known` are the client ids that wrote, fetched or committed; `selected` are those of --client.
void note_other_clients(const Model& model, std::set<std::string> known,
                        const std::vector<std::string>& selected, std::set<std::string>& notes);

}  // namespace kraftlab
