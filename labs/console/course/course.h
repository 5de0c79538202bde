// Course: the labs, their texts, and what a learner does with them. `kraftlab` knows all of it
// (labs/cli/page_commands.cc), so the terminal and the page share progress and hints.
//
// Thread: any but the server's; every call runs `kraftlab` and blocks.
#pragma once

#include <filesystem>
#include <mutex>
#include <string>

#include "labs/console/course/grading.h"

namespace kraftlab::console {

class Course {
 public:
  struct Plan {
    std::filesystem::path program;  // kraftlab; empty: a console without labs, as in a container
    bool is_read_only = false;
    bool is_unguarded = false;  // other machines can reach it, and need no token
  };
  Course(asio::io_context& context, Plan plan)
      : plan_(std::move(plan)), grading_(context, plan_.program) {}

  // `what`: "chapters", "lab", "solutions" or "note". The query may have `lang`, `in` and `text`.
  json read(std::string_view what, const Request& request) const;
  // GET and POST /api/path. A console without labs knows only the experiments, and stores nothing.
  json path(const Request& request);
  // Whether an address of the page is /lab/... or /notes/..., and whether that names something.
  static bool is_asked_for(const Request& request);
  bool has_place(const Request& request) const;
  // POST /api/labs/LAB/ORDER
  json order(const Request& request);
  // GET and POST /api/labs/LAB/files: work_files.h
  json files(const Request& request);

  // Why this console takes no orders; empty if it does.
  std::string why_no_orders() const;
  Grading& grading() { return grading_; }

 private:
  void require_orders() const;
  json ask(const json& question) const;
  json run(std::vector<std::string> words, const std::string& lab, const json& body) const;

  Plan plan_;
  Grading grading_;
  std::mutex orders_mutex_;
  std::mutex progress_mutex_;  // not orders_mutex_, which an installation holds for minutes
};

}  // namespace kraftlab::console
