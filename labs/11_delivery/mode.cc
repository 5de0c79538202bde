#include "labs/11_delivery/mode.h"

#include <algorithm>
#include <utility>

namespace kraftlab {

ExpectedTopic Mode::output(const Model& model, Times how_often) const {
  return {sink, with_values(model.run.list(source)), how_often, Ordering::Any};
}

std::vector<Commit> Mode::effective_commits(const Model& model) const {
  std::vector<Commit> commits = model.commits_for(source);
  std::erase_if(commits, [](const Commit& commit) { return commit.effective == 0; });
  return commits;
}

const Commit* Mode::commit_past(const Model& model, size_t offset) const {
  const auto found = std::ranges::find_if(model.commits, [&](const Commit& commit) {
    return commit.topic == source && commit.effective != 0 &&
           std::cmp_greater(commit.offset, offset);
  });
  return found != model.commits.end() ? &*found : nullptr;
}

bool Mode::has_ended(const Model& model) const {
  return find_program(model, program, ProgramState::Is::Ended) != nullptr;
}

bool Mode::is_over(const Model& model) const {
  return has_ended(model) ||
         (model.end && std::ranges::any_of(model.end->starts, [&](const Start& start) {
            return start.act + 1 == program && (start.idle || start.timed_out);
          }));
}

}  // namespace kraftlab
