// Database: a PostgreSQL of the run's own, for labs whose data have a list named `.database`.
//
//   the list      is SQL that makes the tables. A line "-- watch orders: select ..." names committed
//                 rows for the evidence
//   the programs  find it by PGHOST, PGUSER and PGDATABASE, which every client of PostgreSQL reads.
//                 Their user owns the database `shop` and nothing else: nobody can connect as superuser
//   the evidence  gets the watched rows whenever they change: "orders: kfmwqzr qxhplta"
//
// PostgreSQL refuses to run as root. If the grader is root, the user of Debian's package runs it.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/grader/model/run_data.h"
#include "labs/grader/os/process.h"

namespace kraftlab {

class Database {
 public:
  static bool is_installed();

  // Fails if PostgreSQL is not installed or does not start. Its log is in the run's folder.
  // `niceness` should be that of the programs: with a higher one, they wait for it on a busy machine.
  static Result<std::unique_ptr<Database>> start(const std::vector<std::string>& setup,
                                                 const std::filesystem::path& run_folder,
                                                 int niceness);
  // Stops it and removes its data. The same happens when the grader is killed.
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  // Adds what a program needs to reach the database: its address, and psql on the PATH.
  void announce_in(Environment& variables) const;

  // Runs statements; returns the rows, one a line.
  Result<std::string> query(const std::string& sql) const;

  // Writes the watched rows into the evidence if they have changed. It looks at most twice a second,
  // unless `now` is true.
  Result<> note_rows(bool now = false);

 private:
  Database(std::filesystem::path run_folder, std::filesystem::path folder, Process keeper,
           int lifeline);
  Environment environment() const;
  Result<> set_up(const std::vector<std::string>& setup);

  std::filesystem::path run_folder_;
  std::filesystem::path folder_;  // socket/ and data/
  Process keeper_;
  int lifeline_;  // a pipe: when it closes, the keeper stops the server
  std::map<std::string, std::string> watched_;  // name -> query
  std::map<std::string, std::string> noted_;
  std::chrono::steady_clock::time_point next_look_;
};

}  // namespace kraftlab
