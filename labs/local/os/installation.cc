#include "labs/local/os/installation.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstdio>

#include "labs/local/os/places.h"

namespace kraftlab {
namespace {

constexpr std::string_view checkout_command = "./lab";
constexpr std::string_view checkout_folder = "$PWD/";  // in commands that are typed in a checkout

bool is_path_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("._-/").contains(c);
}

// The length of the escape sequence of a colour, or 0 if the text begins with none.
size_t colour_length(std::string_view text) {
  const size_t end = text.starts_with("\x1b[") ? text.find_first_not_of("0123456789;", 2) : 0;
  return end < text.size() && end > 0 && text[end] == 'm' ? end + 1 : 0;
}

// The path or word with which the text begins, without the full stop of its sentence.
std::string_view leading_path(std::string_view text) {
  const std::string_view path(text.begin(), std::ranges::find_if_not(text, is_path_character));
  return path.substr(0, path.find_last_not_of('.') + 1);
}

// Its first two parts decide: the rest may be a pattern. "broker/controller" is prose.
bool is_installed_path(const Installation& installed, std::string_view path) {
  const size_t slash = path.find('/');
  std::error_code error;
  return slash != std::string_view::npos && slash > 0 && !path.starts_with('.') &&
         std::filesystem::exists(installed.root / path.substr(0, path.find('/', slash + 1)), error);
}

std::string quoted_if_needed(const std::string& path) {
  if (std::ranges::all_of(path, is_path_character)) {
    return path;
  }
  std::string word = "'";
  for (const char c : path) {
    word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  }
  return word + "'";
}

// The write function of a stream whose cookie is a file descriptor. 0 is its failure.
ssize_t write_adapted(void* cookie, const char* bytes, size_t size) {
  const int descriptor = *static_cast<const int*>(cookie);
  std::string text = adapted({bytes, size});
  if (const size_t at = colour_length(text);
      descriptor == STDERR_FILENO && std::string_view(text).substr(at).starts_with("lab: ")) {
    text.insert(at, "kraft");  // an error begins with the name of its program
  }
  for (std::string_view rest = text; !rest.empty();) {
    const ssize_t written = write(descriptor, rest.data(), rest.size());
    if (written < 0 && errno != EINTR) {
      return 0;
    }
    rest.remove_prefix(written < 0 ? 0 : static_cast<size_t>(written));
  }
  return static_cast<ssize_t>(size);
}

// Without memory for another stream, the messages stay as they are.
void replace_stream(FILE*& stream, int* descriptor, int buffering) {
  const cookie_io_functions_t functions = {
      .read = nullptr, .write = write_adapted, .seek = nullptr, .close = nullptr};
  if (FILE* adapting = fopencookie(descriptor, "w", functions)) {
    std::setvbuf(adapting, nullptr, buffering, 0);
    stream = adapting;
  }
}

}  // namespace

const std::optional<Installation>& installation() {
  // Never destroyed: exit() flushes stdout after the destructors have run.
  static const auto* const found = [] {
    const std::string command = from_environment("KRAFTLAB_COMMAND");
    const std::filesystem::path root = Places().root;
    return command.empty() ? new std::optional<Installation>()
                           : new std::optional(Installation{command, root, quoted_if_needed(root)});
  }();
  return *found;
}

std::string adapted(const Installation& installed, std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const size_t folder = text.starts_with(checkout_folder) ? checkout_folder.size() : 0;
    const std::string_view path = leading_path(text.substr(folder));
    size_t length = folder + path.size();
    if (folder == 0 && path == checkout_command) {
      result += installed.command;
    } else if (is_installed_path(installed, path)) {
      result.append(installed.root_word).append("/").append(path);
    } else {
      length = std::max({length, colour_length(text), size_t{1}});
      result += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  return result;
}

std::string adapted(std::string_view text) {
  const auto& installed = installation();
  return installed ? adapted(*installed, text) : std::string(text);
}

void adapt_messages(StandardOutput output) {
  static std::array descriptors = {STDERR_FILENO, STDOUT_FILENO};
  if (!installation()) {
    return;
  }
  // Either way a word is written as a whole: with its message, or with its line.
  replace_stream(stderr, &descriptors.front(), _IONBF);
  if (output == StandardOutput::Messages) {
    replace_stream(stdout, &descriptors.back(), _IOLBF);
  }
}

}  // namespace kraftlab
