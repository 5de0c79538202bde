// Graded runs and the learner's progress, from the folder where ./lab keeps them. `kraftlab` judges
// and prints a run; the list comes from what it wrote beside each run's evidence.
//
// Thread: follow_latest() on the server's; the calls that run `kraftlab` block, and use any other.
#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "labs/console/server/http.h"
#include "labs/http/server.h"

namespace kraftlab::console {

class Runs {
 public:
  static constexpr size_t listed_max = 200;

  // `program`: kraftlab; empty: a console without labs, as in a container.
  Runs(asio::io_context& context, std::filesystem::path program, std::filesystem::path state)
      : context_(context), program_(std::move(program)), state_(std::move(state)) {}

  json list();
  // Of one lab, those that have their verdict; the newest first.
  json judged_of(const std::string& lab, const std::string& language) const;
  // The packed document of a run's id, or of an evidence file's bytes. With a frame other than 0:
  // only that exchange, whole. With a language, the verdict is in that.
  Answer document(const std::string& id, int64_t frame, std::string_view language) const;
  // The same of a long run's first entries, which is ready at once; {} of a short one.
  Answer beginning(const std::string& id);
  // The version of each of the learner's files when the run began. A run of an earlier release has
  // none.
  json file_versions(const std::string& id) const;
  Answer document_of(std::string evidence, int64_t frame);
  // For the end of the console: the files of document_of() calls that have not returned.
  void remove_uploads() const;
  // {"id"} of each run that is judged from now on.
  std::unique_ptr<web::Feed> follow_latest() const;

 private:
  void require_program() const;
  json verdict_of(std::filesystem::path run);
  Answer print(const std::string& run, int64_t frame, std::string_view language = "") const;
  std::filesystem::path upload_path(int number) const;

  asio::io_context& context_;
  std::filesystem::path program_;
  std::filesystem::path state_;
  std::atomic<int> uploads_ = 0;

  // Of listed runs without a verdict.json, by id: their evidence is judged once, until it changes.
  struct Replayed {
    std::filesystem::file_time_type written;
    json verdict;
  };
  std::mutex replayed_mutex_;
  std::map<std::string, Replayed> replayed_;
};

}  // namespace kraftlab::console
