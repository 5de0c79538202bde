#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"
#include "labs/grader/sandbox/sandbox.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

constexpr std::chrono::minutes first_build_max{5};

// What the command printed. If it fails, the error has the end of that.
Result<std::string> run_go(const std::filesystem::path& source, std::vector<std::string> arguments,
                           const Environment& variables = {}) {
  constexpr size_t shown_bytes_max = 600;
  arguments.insert(arguments.begin(), {"/usr/bin/env", "go"});
  const auto [exit_code, text] =
      TRY(output_of({.arguments = arguments, .environment = variables, .folder = source},
                    std::chrono::steady_clock::now() + first_build_max));
  if (exit_code != 0) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       text.substr(text.size() - std::min(text.size(), shown_bytes_max)));
  }
  return text;
}

// The value is the last line: go may report a download before it.
Result<std::string> go_setting(const std::filesystem::path& source, const std::string& name) {
  const std::string text = TRY(run_go(source, {"env", name}));
  const std::string_view lines = kafka::trim(text);
  return std::string(lines.substr(lines.rfind('\n') + 1));
}

// Builds a program that uses the modules. Those that this machine has fetched are not fetched again.
Result<> build_first(const std::filesystem::path& folder, const std::filesystem::path& modules,
                     const std::filesystem::path& program, const std::filesystem::path& binary) {
  const std::filesystem::path source = folder / "source";
  std::error_code error;  // the write tells
  std::filesystem::create_directories(source, error);
  for (const auto& file : {modules / "go.mod", modules / "go.sum", program}) {
    TRY(write_run_file(source / file.filename(), read_file(file)));
  }
  const std::string fetched = TRY(go_setting(source, "GOMODCACHE"));
  const std::string proxies = TRY(go_setting(source, "GOPROXY"));
  Environment variables = go_variables(folder);
  variables["GOFLAGS"] += " -modcacherw";
  variables["GOPROXY"] = fmt::format("file://{}/cache/download,{}", fetched, proxies);
  TRY(run_go(source, {"build", "-o", binary.string(), "."}, variables));
  return {};
}

bool is_copy_of(const std::filesystem::path& file, const std::filesystem::path& original) {
  const std::string text = read_file(original);
  std::error_code error;  // what is not a regular file has no size, and is not read
  return std::filesystem::file_size(file, error) == text.size() && read_file(file) == text;
}

}  // namespace

Result<> prepare_go(const std::filesystem::path& solution, const std::filesystem::path& folder,
                    const std::filesystem::path& labs) {
  std::error_code error;  // what cannot be looked at does not exist
  // Only the labs' own modules are ever fetched. Share groups need a newer franz-go and a newer Go,
  // and SCRAM needs another module.
  struct Modules {
    const char* folder;
    const char* program;  // that uses all of them
    const char* ready;
  };
  constexpr const char* first_program = "01_first_message/app/go/main.go";
  Modules modules{"runtime/go", first_program, "ready"};
  for (const Modules& own :
       {Modules{"19_queue/app/go", first_program, "ready-newer"},
        Modules{"20_security/app/go", "20_security/author/reference_go/main.go", "ready-scram"}}) {
    modules = is_copy_of(solution / "go.mod", labs / own.folder / "go.mod") ? own : modules;
  }
  const std::filesystem::path ready = folder / modules.ready;
  if (!std::filesystem::exists(solution / "main.go", error) || !on_path("go") ||
      std::filesystem::exists(ready, error)) {
    return {};
  }
  const auto built = build_first(folder, labs / modules.folder, labs / modules.program, ready);
  return built ? built
               : kafka::fail(
                     kafka::ErrorCode::InvalidRequest,
                     "programs in Go cannot be compiled in the sandbox: " + built.error().message);
}

Environment go_variables(const std::filesystem::path& folder) {
  return {{"GOCACHE", (folder / "cache").string()},
          {"GOMODCACHE", (folder / "modules").string()},
          {"GOFLAGS", "-mod=mod -buildvcs=false"},
          {"GOPROXY", "off"},
          {"GONOSUMDB", "*"}};
}

}  // namespace kraftlab
