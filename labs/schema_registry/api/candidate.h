// Candidate: the schema in a request, converted to the text by which its id is looked up. Pure.
#pragma once

#include "labs/schema_registry/api/handlers.h"

namespace kraftlab::schemas {

struct Candidate {
  Schema schema;  // The schema as it is stored, or would be stored.
  // Null for a stored schema that only the registry that stored it can parse.
  std::unique_ptr<ParsedSchema> parsed;
  bool normalizes = false;
};

// Reads and validates a request's schema. A schema that is already stored always passes.
Outcome<Candidate> candidate_of(const Call& call);

}  // namespace kraftlab::schemas
