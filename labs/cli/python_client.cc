#include "labs/cli/python_client.h"

#include <fmt/format.h>

#include <chrono>

#include "labs/cli/command_kit.h"
#include "labs/local/os/process.h"

namespace kraftlab {

bool lacks_python_client(const Places& places, const std::filesystem::path& program) {
  if (!std::filesystem::exists(program / "main.py")) {
    return false;
  }
  const std::string helpers = std::filesystem::absolute(places.labs() / "runtime/bin");
  const auto said = output_of({.arguments = {helpers + "/lab-missing", "--libraries"},
                               .environment = {{"PATH", helpers + ":" + from_environment("PATH")}},
                               .folder = program},
                              std::chrono::steady_clock::now() + std::chrono::seconds(30));
  return said && (said->text.contains("confluent-kafka") || said->text.contains("psycopg["));
}

int install_python_client(const Places& places) {
  const std::string venv = std::filesystem::absolute(places.state) / "venv";
  if (const std::string own = from_environment("LAB_PYTHON");
      !own.empty() && !own.starts_with(venv)) {
    const auto tried = output_of(
        {.arguments = {own, "-c", "import confluent_kafka.schema_registry.avro, psycopg"}},
        std::chrono::steady_clock::now() + std::chrono::seconds(30));
    if (tried && tried->exit_code == 0) {
      fmt::print("confluent-kafka and psycopg are already installed for {}.\n", own);
      return 0;
    }
    return refuse(
        fmt::format("LAB_PYTHON selects your own interpreter. Unset it, or run: {} -m pip "
                    "install 'confluent-kafka[avro]' 'psycopg[binary]'",
                    own));
  }
  const std::vector<std::pair<std::vector<std::string>, const char*>> steps = {
      {{"/usr/bin/env", "python3", "-m", "venv", venv},
       "Python cannot create a virtual environment. Run: sudo apt-get install python3-venv"},
      {{venv + "/bin/python", "-m", "pip", "install", "--quiet", "confluent-kafka[avro]",
        "psycopg[binary]"},
       "pip cannot install confluent-kafka. Check the network, and try again"}};
  for (const auto& [command, advice] : steps) {
    const auto done = output_of({.arguments = command},
                                std::chrono::steady_clock::now() + std::chrono::minutes(10));
    if (!done || done->exit_code != 0) {
      return refuse(fmt::format("{}\n{}", advice, done ? done->text : done.error().message));
    }
  }
  fmt::print("Installed confluent-kafka and psycopg in {}.\n", short_path(places, venv));
  return 0;
}

}  // namespace kraftlab
