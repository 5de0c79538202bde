// The drills and their texts, from the files in labs/drills/catalog. labs/drills/README.md describes
// the format.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/drills/engine/error.h"
#include "labs/drills/rules/verdict.h"
#include "labs/local/os/places.h"

namespace kraftlab::drills {

// Replaces each {name} that is a variable, also in the values that it inserts.
std::string expanded(std::string text, const Variables& variables);

// The texts that no single drill has, in the user's language.
class Texts {
 public:
  static DrillResult<Texts> load(const Places& places);

  // `key` is a path in texts.toml, such as "errors.usage.what".
  std::string operator()(const std::string& key, const Variables& variables = {}) const;
  [[nodiscard]] bool has(const std::string& key) const { return by_key_.contains(key); }

 private:
  Variables by_key_;
};

struct ServiceDefinition {
  std::string name;
  std::string about;
  std::vector<std::string> settings;  // NAME=VALUE
};

struct ReviewSection {
  std::string id;
  std::string text;
  std::vector<std::string> commands;
  std::string finding;  // the code of the finding that a shortcut causes
};

// With the choices of one seed, in the user's language.
struct Drill {
  std::string name;
  std::string complaint;
  int64_t difficulty = 0;
  int64_t minutes = 0;
  bool ends_course = false;
  std::string ticket;
  std::string task;
  std::vector<std::string> rules;
  std::vector<std::string> folded_rules;  // Those of `rules` that the page shows after a click.
  std::vector<std::string> hints;
  std::vector<ReviewSection> review;

  std::string node_settings;
  std::vector<ServiceDefinition> services;
  std::vector<std::string> setup;  // setup.h lists the steps
  std::string disposable;  // A record of the setup is not protected if its value has this text.
  Requirements requirements;
  std::map<std::string, std::string> violations;  // the text of a finding, by the guard's code
  std::map<std::string, std::string> successes;   // the text of a guard that holds, by its code
};

// `known` has the variables that do not follow from the seed: the paths, and what the setup found.
// Fails with "bad-catalog" for a key, a step, a measure or a limit that the engine does not know.
DrillResult<Drill> load_drill(const Places& places, const std::string& name, uint64_t seed,
                              const Variables& known = {});
// From easy to hard, each with the seed 0.
DrillResult<std::vector<Drill>> load_drills(const Places& places);

}  // namespace kraftlab::drills
