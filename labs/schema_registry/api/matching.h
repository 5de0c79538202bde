// Parses schemas, finds equivalent versions, and checks compatibility. Pure.
#pragma once

#include "labs/schema_registry/api/candidate.h"

namespace kraftlab::schemas {

Parsed parse(std::string_view type, const Sources& sources);
// Parses a schema with its references. With `is_stored`, it skips the checks that older registries
// did not make.
Parsed parse(const Store& store, const Schema& schema, bool is_stored);

// Returns the subject's newest wanted version that is equivalent to the candidate. The texts may
// differ: another registry may print it differently, and a client may have inlined its references.
std::optional<int32_t> find_version(const Store& store, const std::string& subject,
                                    const Candidate& candidate,
                                    const std::function<bool(int32_t version)>& is_wanted);

// Returns why the compatibility level rejects the change from `earlier` to the candidate. The
// result is empty if the change is compatible.
std::vector<std::string> incompatibilities(const Store& store, const VersionKey& earlier,
                                           const Candidate& candidate, const Level& level);

}  // namespace kraftlab::schemas
