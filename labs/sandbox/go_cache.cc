#include <fmt/format.h>

#include "labs/grader/os/process.h"
#include "labs/grader/os/text_file.h"
#include "labs/sandbox/sandbox.h"

namespace kraftlab {
namespace {

constexpr std::chrono::minutes first_build_max{5};

// $1 is the folder, $2 has the modules, $3 is a program that uses them, and $4 its binary.
// What this machine has fetched already is taken from there.
constexpr const char* first_build = R"sh(set -e
mkdir -p "$1/source"
cp "$2"/go.* "$3" "$1/source/"
cd "$1/source"
fetched=$(go env GOMODCACHE)/cache/download
GOPROXY="file://$fetched,$(go env GOPROXY)" GOFLAGS="-mod=mod -modcacherw -buildvcs=false" GONOSUMDB='*' \
  GOMODCACHE="$1/modules" GOCACHE="$1/cache" go build -o "$4" .
)sh";

bool is_copy_of(const std::filesystem::path& file, const std::filesystem::path& original) {
  const std::string text = read_file(original);
  std::error_code error;  // what is not a regular file has no size, and is not read
  return std::filesystem::file_size(file, error) == text.size() && read_file(file) == text;
}

}  // namespace

Result<> prepare_go(const std::filesystem::path& solution, const std::filesystem::path& folder,
                    const std::filesystem::path& labs) {
  std::error_code error;  // if the folder is missing, the start fails
  // Share groups need a newer franz-go and a newer Go. Only the labs' own modules are ever fetched.
  const std::filesystem::path newer = labs / "19_queue/app/go";
  const bool is_newer = is_copy_of(solution / "go.mod", newer / "go.mod");
  const std::filesystem::path modules = is_newer ? newer : labs / "runtime/go";
  const std::filesystem::path ready = folder / (is_newer ? "ready-newer" : "ready");
  if (!std::filesystem::exists(solution / "main.go", error) || !on_path("go") ||
      std::filesystem::exists(ready, error)) {
    return {};
  }
  std::filesystem::create_directories(folder, error);
  const std::filesystem::path log = folder / "log";
  auto build = TRY(Process::start(
      {.arguments = {"/bin/sh", "-c", first_build, "sh", folder.string(), modules.string(),
                     (labs / "01_first_message/app/go/main.go").string(), ready.string()},
       .environment = {},
       .folder = {},
       .output = log}));
  return build.wait_until(std::chrono::steady_clock::now() + first_build_max) &&
                 build.exit_code() == 0
             ? Result<>{}
             : kafka::fail(kafka::ErrorCode::InvalidRequest,
                           fmt::format("programs in Go cannot be compiled in the sandbox: {}",
                                       last_lines(log)));
}

Environment go_variables(const std::filesystem::path& folder) {
  return {{"GOCACHE", (folder / "cache").string()},
          {"GOMODCACHE", (folder / "modules").string()},
          {"GOFLAGS", "-mod=mod -buildvcs=false"},
          {"GOPROXY", "off"},
          {"GONOSUMDB", "*"}};
}

}  // namespace kraftlab
