// Who logged in, what the authorizer denied, and which ACLs exist, in a secured run
// (labs/20_security/run_security.h). Only kraftlab's broker records logins and denials.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// The names of the broker's listeners whose addresses a program gets.
inline constexpr std::string_view tls_listener = "SASL_SSL";
inline constexpr std::string_view no_tls_listener = "SASL_PLAINTEXT";
// Returns the name of a listener whose address only this program knows. Programs count from 1.
std::string impostor_listener(int program);

bool is_secured(const RunData& data);

// The request that completed a login.
struct UserLogin : Fact {
  std::string principal;
  std::string mechanism;
};

// A request that the authorizer refused, in whole or in part.
struct DeniedRequest : Fact {
  kafka::evidence::Denial denial;
};

// An ACL, with the request that created it.
struct StoredAcl : Fact {
  kafka::AccessControlEntryRecord acl;
};

std::vector<UserLogin> logins_of(const Model& model);
// Returns each SaslHandshake and SaslAuthenticate request that got an error.
std::vector<Fact> refused_logins_of(const Model& model);
std::map<uint64_t, std::string> principals_by_connection(const Model& model);
std::vector<DeniedRequest> denials_of(const Model& model);
// Returns the ACLs that a CreateAcls request names, including those that got an error. Returns none
// for any other request.
std::vector<StoredAcl> acls_asked_for(const Model& model, const Exchange& exchange);
// Returns the ACLs that were created and that no DeleteAcls has removed.
std::vector<StoredAcl> acls_of(const Model& model);

}  // namespace kraftlab
