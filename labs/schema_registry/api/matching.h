// From a schema's text to its meaning, and to the version that has the same. Pure.
#pragma once

#include "labs/schema_registry/store/store.h"

namespace kraftlab::schemas {

// With its references. A stored one is not checked for what older registries let through.
Parsed parse(const Store& store, const Schema& schema, bool is_stored);

// The newest version of the subject that says the same as `schema`, which `parsed` is of. Another
// registry may have spelled it differently, and a client may have written its references out.
std::optional<int32_t> find_version(const Store& store, const std::string& subject,
                                    const Schema& schema, const ParsedSchema& parsed,
                                    bool normalizes, bool takes_deleted);

// Why the level refuses the change from that version to `schema`. Empty: it does not.
std::vector<std::string> incompatibilities(const Store& store, const VersionKey& earlier,
                                           const Schema& schema, const ParsedSchema& parsed,
                                           const Level& level);

}  // namespace kraftlab::schemas
