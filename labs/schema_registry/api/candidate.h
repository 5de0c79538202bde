// Candidate: the schema that a request brings, in the spelling that decides its id. Pure.
#pragma once

#include "labs/schema_registry/api/handlers.h"

namespace kraftlab::schemas {

struct Candidate {
  Schema schema;                         // as it is stored, or would be
  std::unique_ptr<ParsedSchema> parsed;  // null: only the registry that stored it can parse it
  bool normalizes = false;
};

// A schema that is already stored is never invalid.
Outcome<Candidate> candidate_of(const Call& call);

}  // namespace kraftlab::schemas
