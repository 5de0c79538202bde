#include "labs/local/os/keyboard.h"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <csignal>
#include <utility>

namespace kraftlab {

Keyboard::Keyboard() {
  take_terminal();
}

Keyboard::~Keyboard() {
  release_terminal();
}

void Keyboard::take_terminal() {
  if (tcgetpgrp(STDIN_FILENO) != getpgrp() || tcgetattr(STDIN_FILENO, &before_) != 0) {
    return;
  }
  termios keys = before_;
  keys.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO | ISIG);
  keys.c_cc[VMIN] = 1;
  keys.c_cc[VTIME] = 0;
  is_present_ = tcsetattr(STDIN_FILENO, TCSANOW, &keys) == 0;
}

void Keyboard::release_terminal() {
  if (std::exchange(is_present_, false)) {
    tcsetattr(STDIN_FILENO, TCSANOW, &before_);
  }
}

std::string Keyboard::read_key(int timeout_ms) {
  pollfd input{.fd = is_present_ ? STDIN_FILENO : -1, .events = POLLIN};
  if (poll(&input, 1, timeout_ms) <= 0) {
    return "";
  }
  cc_t first = 0;
  if (read(STDIN_FILENO, &first, 1) != 1) {
    return end_of_input;
  }
  for (const auto& [key, signal] :
       std::array{std::pair{VINTR, SIGINT}, std::pair{VQUIT, SIGQUIT}, std::pair{VSUSP, SIGTSTP}}) {
    if (first == before_.c_cc[key] && first != _POSIX_VDISABLE) {
      release_terminal();
      kill(0, signal);  // Signal the whole process group, as the terminal does.
      take_terminal();
      return "";
    }
  }
  std::string key(1, static_cast<char>(first));
  char following = 0;
  // The number of leading 1 bits in the first byte gives a UTF-8 character's length.
  while (std::cmp_less(key.size(), std::countl_one(first)) && poll(&input, 1, 0) > 0 &&
         read(STDIN_FILENO, &following, 1) == 1) {
    key += following;
  }
  return key;
}

}  // namespace kraftlab
