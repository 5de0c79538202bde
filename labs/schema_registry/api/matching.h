// From a schema's text to its meaning, and to the version that has the same. Pure.
#pragma once

#include "labs/schema_registry/api/candidate.h"

namespace kraftlab::schemas {

Parsed parse(std::string_view type, const Sources& sources);
// With its references. A stored one is not checked for what older registries let through.
Parsed parse(const Store& store, const Schema& schema, bool is_stored);

// The newest wanted version of the subject that says the same as the candidate. Another registry
// may have spelled it differently, and a client may have written its references out.
std::optional<int32_t> find_version(const Store& store, const std::string& subject,
                                    const Candidate& candidate,
                                    const std::function<bool(int32_t version)>& is_wanted);

// Why the level rejects the change from that version to the candidate. Empty: it does not.
std::vector<std::string> incompatibilities(const Store& store, const VersionKey& earlier,
                                           const Candidate& candidate, const Level& level);

}  // namespace kraftlab::schemas
