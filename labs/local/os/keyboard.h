// Keyboard: single keys from the terminal, without Enter and without an echo, while it exists.
//
// Thread: one.
#pragma once

#include <termios.h>

#include <string>

namespace kraftlab {

class Keyboard {
 public:
  Keyboard();
  Keyboard(const Keyboard&) = delete;
  Keyboard& operator=(const Keyboard&) = delete;
  ~Keyboard();

  // False if stdin is no terminal, or this program is in the background. Then stdin is not read.
  bool is_present() const { return is_present_; }

  // Returns one character in UTF-8, or an empty string if none came in time. Ctrl-C, Ctrl-\ and
  // Ctrl-Z have their usual effect, with the terminal as it was. A terminal that is closed gives
  // end_of_input.
  std::string read_key(int timeout_ms);

  static constexpr const char* end_of_input = "\x04";  // Ctrl-D

 private:
  void take_terminal();
  void release_terminal();

  termios before_{};
  bool is_present_ = false;
};

}  // namespace kraftlab
