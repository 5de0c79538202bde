// AccessMarks: who logged in as whom, and what the authorizer refused, as marks of a story.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "labs/grader/diagnoses/acl_advice.h"
#include "labs/grader/model/model.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

class AccessMarks {
 public:
  // Appends the marks for the next piece of a recording. `speakers` names the sender of each
  // exchange (participants.h).
  void take(const Model& piece, std::span<const std::string> speakers, std::vector<Mark>& marks);

 private:
  void take_logins(const Model& piece, std::span<const std::string> speakers,
                   std::vector<Mark>& marks);

  diagnoses::AclAdvice advice_{diagnoses::AclAdvice::UnknownNames::Placeholder};
  // Logins by connection, until the connection's next request shows the client's name.
  std::map<uint64_t, Event> unnamed_;
  // The logins that have been shown. A client with many connections gets only one mark.
  std::set<std::string> logins_;
  // When each denial was last shown, so that a client's retries do not repeat it.
  std::map<std::string, int64_t> denied_;
};

}  // namespace kraftlab
