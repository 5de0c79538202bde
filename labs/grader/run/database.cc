#include "labs/grader/run/database.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <sstream>
#include <utility>

#include "labs/grader/os/text_file.h"
#include "labs/grader/run/run_kit.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

constexpr std::chrono::seconds database_patience{60};
constexpr std::chrono::milliseconds rows_interval{500};

// $1: PostgreSQL's programs, $2: the folder, $3: by how much the server's priority is lower than the
// grader's. Stdin is a pipe that closes when the grader ends, however it ends.
// A statement that waits for a lock fails after 5 s, because a lab may keep a transaction open. Memory and
// connections are limited, because a program in the sandbox can send any statement.
constexpr const char* keeper = R"sh(
trap 'kill $watch 2>/dev/null || true; rm -rf "$2"' EXIT
set -e
exec 3<&0 </dev/null
ulimit -d 250000
mkdir "$2/socket"
"$1/initdb" --no-sync --no-locale --encoding=UTF8 --username=postgres --pgdata "$2/data"
echo 'local shop shop trust' >"$2/data/pg_hba.conf"
"$1/postgres" --single -D "$2/data" postgres <<END
create role shop login
create database shop owner shop
END
nice -n "$3" "$1/postgres" -D "$2/data" -k "$2/socket" -c listen_addresses= -c fsync=off \
  -c lc_messages=C -c max_prepared_transactions=4 -c lock_timeout=5s -c max_connections=20 \
  -c max_parallel_workers=0 -c shared_buffers=16MB -c min_wal_size=32MB -c max_wal_size=64MB &
server=$!
(
  read -r -u 3 || while kill -INT $server 2>/dev/null; do sleep 0.1; done  # it ignores INT at first
) &
watch=$!
wait $server
)sh";

std::unexpected<kafka::Error> trouble(std::string message) {
  return kafka::fail(kafka::ErrorCode::UnknownServerError, std::move(message));
}

// Debian has each version's programs in a folder of its own, outside of the PATH. Empty: not installed.
fs::path find_programs() {
  std::error_code error;
  std::pair<int, fs::path> newest;
  for (const auto& entry : fs::directory_iterator("/usr/lib/postgresql", error)) {
    const std::string name = entry.path().filename();
    int version = 0;
    std::from_chars(name.data(), name.data() + name.size(), version);
    if (fs::exists(entry.path() / "bin/initdb", error)) {
      newest = std::max(newest, {version, entry.path() / "bin"});
    }
  }
  const char* path = std::getenv("PATH");
  std::istringstream folders(path != nullptr ? path : "");
  for (std::string folder; newest.second.empty() && std::getline(folders, folder, ':');) {
    if (access((fs::path(folder) / "initdb").c_str(), X_OK) == 0) {
      newest.second = folder;
    }
  }
  return newest.second;
}

// Who runs the server if the grader is root.
Result<const passwd*> database_user() {
  for (const char* name : {"postgres", "nobody"}) {
    if (const passwd* user = getpwnam(name); user != nullptr) {
      return user;
    }
  }
  return trouble("PostgreSQL does not run as root, and this machine has no user named postgres");
}

// Socket and data are in /tmp, because a socket's path has at most 107 characters.
Result<fs::path> make_folder() {
  std::string name = (fs::temp_directory_path() / "kraftlab-postgres-XXXXXX").string();
  if (mkdtemp(name.data()) == nullptr) {
    return trouble(fmt::format("cannot create a folder for PostgreSQL in {}",
                               fs::temp_directory_path().string()));
  }
  if (geteuid() == 0) {
    const passwd* user = TRY(database_user());
    // The programs may run as another user, too.
    if (chown(name.c_str(), user->pw_uid, user->pw_gid) != 0 || chmod(name.c_str(), 0711) != 0) {
      return trouble(fmt::format("cannot give {} to the user {}", name, user->pw_name));
    }
  }
  return fs::path(name);
}

// PGSERVICE, PGHOSTADDR or PGPORT would lead the grader and the program to the user's own server.
void forget_postgres_variables() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (const std::string_view text = *entry; text.starts_with("PG")) {
      names.emplace_back(text.substr(0, text.find('=')));
    }
  }
  for (const std::string& name : names) {
    unsetenv(name.c_str());
  }
}

Result<Process> start_keeper(const fs::path& folder, const fs::path& log, int pipe, int niceness) {
  std::vector<std::string> command = {"/bin/bash",
                                      "-c",
                                      keeper,
                                      "keeper",
                                      find_programs().string(),
                                      folder.string(),
                                      std::to_string(niceness)};
  if (geteuid() == 0) {
    const passwd* user = TRY(database_user());
    const std::vector<std::string> other = {
        "/usr/bin/setpriv",           "--reuid",       user->pw_name, "--regid",
        std::to_string(user->pw_gid), "--clear-groups"};
    command.insert(command.begin(), other.begin(), other.end());
  }
  return Process::start(
      {.arguments = command, .folder = folder, .output = log, .lasting = true, .input = pipe});
}

}  // namespace

Database::Database(fs::path run_folder, fs::path folder, Process keeper_process, int lifeline)
    : run_folder_(std::move(run_folder)),
      folder_(std::move(folder)),
      keeper_(std::move(keeper_process)),
      lifeline_(lifeline) {}

Database::~Database() {
  close(lifeline_);
  keeper_.wait_until(steady_clock::now() + database_patience);
}

bool Database::is_installed() {
  return !find_programs().empty();
}

Result<std::unique_ptr<Database>> Database::start(const std::vector<std::string>& setup,
                                                  const fs::path& run_folder, int niceness) {
  if (!is_installed()) {
    return trouble("this lab needs PostgreSQL, which is not installed: apt-get install postgresql");
  }
  forget_postgres_variables();
  auto folder = TRY(make_folder());
  int ends[2] = {-1, -1};
  if (pipe2(ends, O_CLOEXEC) != 0) {
    return trouble("cannot create a pipe for PostgreSQL");
  }
  const fs::path log = run_folder / "postgres.log";
  auto process = start_keeper(folder, log, ends[0], niceness);
  close(ends[0]);
  if (!process) {
    close(ends[1]);
    return std::unexpected(process.error());
  }
  std::unique_ptr<Database> database(
      new Database(run_folder, std::move(folder), std::move(*process), ends[1]));
  if (!wait_for_text(log, "ready to accept connections", database->keeper_,
                     steady_clock::now() + database_patience)) {
    return trouble("PostgreSQL did not start: " + last_lines(log));
  }
  TRY(database->set_up(setup));
  return database;
}

Result<> Database::set_up(const std::vector<std::string>& setup) {
  constexpr std::string_view watch = "-- watch ";
  for (const std::string& line : setup) {
    if (const size_t colon = line.find(": "); line.starts_with(watch) && colon != line.npos) {
      watched_[line.substr(watch.size(), colon - watch.size())] = line.substr(colon + 2);
    }
  }
  TRY(query(fmt::format("{}", fmt::join(setup, "\n"))));
  return {};
}

Environment Database::environment() const {
  return {{"PGHOST", (folder_ / "socket").string()}, {"PGUSER", "shop"}, {"PGDATABASE", "shop"}};
}

// Debian's /usr/bin/psql is a script that finds the real one. That takes four times as long as a query.
void Database::announce_in(Environment& variables) const {
  variables.merge(environment());
  variables["PATH"] = find_programs().string() + ":" + variables["PATH"];
}

Result<std::string> Database::query(const std::string& sql) const {
  const fs::path answer = run_folder_ / "psql.out";
  const fs::path script = run_folder_ / "psql.sql";
  TRY(write_run_file(script, sql));
  TRY(write_run_file(answer, ""));
  auto psql = TRY(Process::start(
      {.arguments = {(find_programs() / "psql").string(), "--no-psqlrc", "--quiet", "--tuples-only",
                     "--no-align", "--set", "ON_ERROR_STOP=1", "--file", script.string()},
       .environment = environment(),
       .folder = run_folder_,
       .output = answer}));
  if (!psql.wait_until(steady_clock::now() + database_patience) || psql.exit_code() != 0) {
    return trouble("a query of the grader failed: " + last_lines(answer));
  }
  return read_file(answer);
}

Result<> Database::note_rows(bool now) {
  if (!now && steady_clock::now() < next_look_) {
    return {};
  }
  std::string script = "begin isolation level repeatable read;\n";  // all tables at the same moment
  for (const auto& [name, sql] : watched_) {
    script += fmt::format("{} \\g psql.{}.out\n", sql, name);
  }
  TRY(query(script + "commit;\n"));
  for (const auto& [name, sql] : watched_) {
    std::string rows = read_file(run_folder_ / fmt::format("psql.{}.out", name));
    std::ranges::replace(rows, '\n', ' ');
    if (noted_[name] != rows) {
      TRY(add_deed(run_folder_, fmt::format("{}: {}", name, rows)));
      noted_[name] = std::move(rows);
    }
  }
  next_look_ = steady_clock::now() + rows_interval;
  return {};
}

}  // namespace kraftlab
