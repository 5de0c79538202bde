// Database: a PostgreSQL of the run's own, for labs whose data have a DatabasePlan.
//
//   its schema    is SQL that makes the tables, and says which are watched (database_schema.h)
//   the programs  find it by PGHOST, PGUSER and PGDATABASE, which every client of PostgreSQL reads.
//                 Each act names its own PGUSER. All act as the role `lab`, which owns the database
//                 `shop` and nothing else: nobody can connect as superuser
//   the evidence  gets the watched rows whenever they change (labs/grader/model/table_view.h), and
//                 each commit that waits for its program's crash (action::CrashAtCommit)
//
// PostgreSQL refuses to run as root. If the grader is root, the user of Debian's package runs it.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/run_data.h"
#include "labs/local/os/process.h"

namespace kraftlab {

class Database {
 public:
  static bool is_installed();

  // Fails if PostgreSQL is not installed or does not start. Its log is in the run's folder.
  // `niceness` should be that of the programs: with a higher one, they wait for it on a busy machine.
  static Result<std::unique_ptr<Database>> start(const RunData& data,
                                                 const std::filesystem::path& run_folder,
                                                 int niceness);
  // Stops it and removes its data. The same happens when the grader is killed.
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  // Adds what a program needs to reach the database: its address, and psql on the PATH.
  void announce_in(Environment& variables) const;

  // Runs a statement of the grader's own, and records its effect.
  Result<> change(const std::string& sql);

  // Records the rows that have changed, and the commits that are held. The lab's cue must then crash
  // their programs. It does nothing if it has just looked.
  Result<> look();

  // Between a program's death and its restart: completes or rolls back its held commit, and ends its
  // sessions. So no write of the dead program follows one of its successor.
  Result<> settle_crash(size_t act);

  // Records the final rows, when no program runs any more.
  Result<> finish();

 private:
  struct HeldCommit {
    action::CrashAtCommit crash;
    int backend = 0;  // PostgreSQL's process
  };

  Database(std::filesystem::path run_folder, std::filesystem::path folder, Process keeper,
           int lifeline);
  Environment environment() const;
  // Runs statements; returns the rows, one a line.
  Result<std::string> query(const std::string& sql) const;
  Result<> note_held(const std::string& line);

  std::filesystem::path run_folder_;
  std::filesystem::path folder_;  // socket/ and data/
  Process keeper_;
  int lifeline_;                       // a pipe: when it closes, the keeper stops the server
  std::vector<std::string> users_;     // by act
  std::map<size_t, HeldCommit> held_;  // by act
  std::chrono::steady_clock::time_point next_look_;
  std::chrono::steady_clock::time_point last_news_;
};

}  // namespace kraftlab
