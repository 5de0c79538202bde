// Where a command finds the checkout, its own files and the programs.
#pragma once

#include <filesystem>
#include <string>

namespace kraftlab {

// The variable's value, or `fallback` if it is unset or empty.
std::string from_environment(const char* name, const std::string& fallback = "");

// The folders that a command works with. ./lab sets the variables that they come from.
struct Places {
  std::filesystem::path root = from_environment("KRAFTLAB_ROOT", ".");  // The root of the checkout.
  std::filesystem::path state = from_environment("KRAFTLAB_STATE", ".lab");
  std::filesystem::path dist = from_environment("KRAFTLAB_DIST", "build/kafka");
  std::string language{};  // The language of the messages (language.h).

  std::filesystem::path labs() const { return root / "labs"; }
  std::filesystem::path work() const { return from_environment("KRAFTLAB_WORK", root / "work"); }
  std::filesystem::path runs() const { return state / "runs"; }
  std::filesystem::path own_labs() const {
    return from_environment("KRAFTLAB_LABS", (work() / "../my-labs").lexically_normal());
  }
};

// Returns the path as a person in the checkout would type it, such as "work/08-idempotence".
std::string short_path(const Places& places, const std::filesystem::path& path);

// The path of a program or folder that is beside this program.
std::string program_beside(const std::string& name);

bool output_has_color();

}  // namespace kraftlab
