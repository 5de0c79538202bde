// With a client's defaults, a group waits up to 45 s for a member that died, and readers wait 60 s
// for its transaction. These functions have the effect of those timeouts at once, and only for one
// program. The labs and the fault search both use them. All requests are sent as grader_client_id.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/run/fixture.h"

namespace kraftlab {

struct Expiry {
  std::string bootstrap;
  // The path of a file with client properties, or empty if no login is needed.
  std::string login = {};
  std::function<bool(const Fact&)> is_own;  // whether the program sent this request
  bool aborts_transactions = true;
  // Whether static members keep their membership and partitions for a restarted program.
  bool keeps_static_members = false;
};

// Removes the program's members from their groups, and aborts its transactions if `expiry` says so.
// Returns the number of the program's members.
Result<size_t> expire_sessions(const Model& model, const Expiry& expiry);

// Expires the sessions of the latest start of program `act` (from 0) in a graded run. A transaction
// whose commit is still on its way stays open, because the restarted program must end it.
Result<> expire_latest_start(const std::filesystem::path& evidence, const std::string& bootstrap,
                             size_t act);

struct ExpiryAtRestart : RunFixture {
  using RunFixture::RunFixture;
  Result<> before_restart(size_t act) override {
    return expire_latest_start(run_.folder / "evidence", run_.bootstrap, act);
  }
};

// Aborts an open transaction with InitProducerId, as a new producer with the same transactional id
// does.
Result<> abort_transaction(const std::string& bootstrap, const std::string& transactional_id);

// Sends the EndTxn request of a killed program. It is no error if the producer has been fenced
// meanwhile.
Result<> deliver_commit(const std::string& bootstrap, const action::DeliverCommit& commit);

}  // namespace kraftlab
