// Course: the labs, their texts, and what a learner does with them. `kraftlab` knows all of it
// (labs/cli/page_commands.cc), so the terminal and the page share progress and hints.
//
// Thread: any but the server's; every call runs `kraftlab` and blocks.
#pragma once

#include <filesystem>
#include <mutex>
#include <string>

#include "labs/console/course/grading.h"
#include "labs/console/course/python_installation.h"

namespace kraftlab::console {

class Course {
 public:
  struct Plan {
    // The path of kraftlab. It is empty in a console without labs, as in a container.
    std::filesystem::path program;
    std::filesystem::path state;
    bool is_read_only = false;
    bool is_unguarded = false;  // True if other machines can reach the console without a token.
  };
  Course(asio::io_context& context, Plan plan)
      : plan_(std::move(plan)),
        grading_(context, plan_.program),
        python_(plan_.program, plan_.state) {}

  // Reads "chapters", "lab", "solutions" or "note", as `what` says. The query may have `lang`, `in`
  // and `text`.
  json read(std::string_view what, const Request& request) const;
  // Serves GET and POST /api/path. A console without labs knows only the experiments, and stores
  // nothing.
  json path(const Request& request);
  // is_asked_for() tells whether the address is /lab/... or /notes/..., and has_place() whether
  // that lab or note exists.
  static bool is_asked_for(const Request& request);
  bool has_place(const Request& request) const;
  // Serves POST /api/labs/LAB/ORDER, where ORDER is a command such as `grade` or `hint`.
  json order(const Request& request);
  // Serves GET, POST and DELETE /api/labs/LAB/files (work_files.h).
  json files(const Request& request);

  // Returns why this console refuses the labs' commands, or an empty string if it accepts them.
  std::string why_no_orders() const;
  Grading& grading() { return grading_; }
  const PythonInstallation& python() const { return python_; }

 private:
  void require_orders() const;
  json ask(const json& question) const;
  json run(std::vector<std::string> words, const std::string& lab, const json& body) const;

  Plan plan_;
  Grading grading_;
  PythonInstallation python_;
  std::mutex orders_mutex_;
};

}  // namespace kraftlab::console
