#include "labs/grader/sandbox/python_files.h"

#include <fmt/format.h>

#include <chrono>
#include <string>

#include "broker/base/text.h"
#include "labs/local/os/process.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

// A Python script that prints the interpreter's path, and then each path that it needs. It does not
// print sys.prefix or all of sys.path: a prefix may be somebody's home, and a .pth file may add any
// project. Only conda's `lib` belongs to the interpreter as a whole.
constexpr const char* python_inquiry = R"py(
import glob, os, site, sys
paths = [sys.executable]
while os.path.islink(link := paths[-1]):
    folder = os.path.realpath(os.path.dirname(link))
    paths.append(os.path.normpath(os.path.join(folder, os.readlink(link))))
paths += [os.path.realpath(sys.executable), os.path.join(sys.prefix, "pyvenv.cfg")]
modules = [os.path.dirname(os.__file__), *site.getsitepackages()]
modules += [path for path in sys.path if path.endswith("lib-dynload")]
if os.path.isdir(os.path.join(sys.base_prefix, "conda-meta")):
    modules.append(os.path.join(sys.base_prefix, "lib"))
else:
    modules += glob.glob(os.path.join(glob.escape(sys.base_prefix), "lib", "lib*.so*"))
paths += modules + [os.path.realpath(path) for path in modules]
system = ("/usr/", "/bin/", "/sbin/", "/lib/", "/lib64/")
print(sys.executable)
for path in dict.fromkeys(paths):
    if os.path.exists(path) and not (path + "/").startswith(system):
        print(path)
)py";

}  // namespace

kafka::Result<PythonFiles> files_of_python(const std::filesystem::path& python) {
  const ProgramOutput said = TRY(
      output_of({.arguments = {python.string(), "-I", "-c", python_inquiry}, .shares_stderr = true},
                std::chrono::steady_clock::now() + std::chrono::minutes(1)));
  const std::vector<std::string> lines = split_at('\n', kafka::trim(said.text));
  if (said.exit_code != 0 || !lines.front().starts_with('/')) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("{} does not start as Python 3; set LAB_PYTHON to one that does",
                                   python.string()));
  }
  return PythonFiles{lines.front(), {lines.begin() + 1, lines.end()}};
}

}  // namespace kraftlab
