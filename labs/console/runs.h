// Graded runs and the learner's progress, from the folder where ./lab keeps them. `kraftlab` judges
// and prints a run; the list comes from what it wrote beside each run's evidence.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "labs/console/server.h"

namespace kraftlab::console {

class Runs {
 public:
  static constexpr size_t listed_max = 200;

  // `program`: kraftlab; empty: a console without labs, as in a container.
  Runs(asio::io_context& context, std::filesystem::path program, std::filesystem::path state)
      : context_(context), program_(std::move(program)), state_(std::move(state)) {}

  asio::awaitable<json> list();
  // The packed document of a run's id, or of an evidence file's bytes. With a frame other than 0:
  // only that exchange, whole.
  asio::awaitable<Answer> document(const std::string& id, int64_t frame) const;
  asio::awaitable<Answer> document_of(std::string evidence, int64_t frame) const;
  // {"id"} of each run that is judged from now on.
  std::unique_ptr<Feed> follow_latest() const;

 private:
  void require_program() const;
  asio::awaitable<json> verdict_of(std::filesystem::path run);
  asio::awaitable<Answer> print(const std::string& run, int64_t frame) const;

  asio::io_context& context_;
  std::filesystem::path program_;
  std::filesystem::path state_;

  // Of listed runs without a verdict.json, by id: their evidence is judged once, until it changes.
  struct Replayed {
    std::filesystem::file_time_type written;
    json verdict;
  };
  std::map<std::string, Replayed> replayed_;
};

}  // namespace kraftlab::console
