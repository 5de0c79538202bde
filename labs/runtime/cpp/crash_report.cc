// lab-cpp links this into each program. After a crash it prints the calls, with their files and lines.
// It also turns off the buffer of stdout, whose content a crash or the grader's signal would lose.
#include <execinfo.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#ifdef COUT_HAS_OWN_BUFFER
#include <iostream>  // slow to compile
#endif

namespace {

constexpr int calls_max = 24;
constexpr int own_calls = 2;  // the handler, and the kernel's return from it

void report_crash(int number) {
  std::array<void*, calls_max> calls{};
  const int count = backtrace(calls.data(), calls_max);
  std::array<char, 1024> command{};
  int size = std::snprintf(command.data(), command.size(),
                           "{ echo 'crash: %s'; addr2line -i -e /proc/%d/exe", strsignal(number),
                           getpid());
  for (int i = own_calls; i < count; ++i) {  // a return address is just behind its call
    void* address = static_cast<char*>(calls[i]) - (i > own_calls ? 1 : 0);
    size += std::snprintf(&command[size], command.size() - size, " %p", address);
  }
  std::snprintf(&command[size], command.size() - size,
                " </dev/null | sed '/?/d; s/^/  at /'; } >&2");
  const pid_t child = _Fork();  // fork() would wait for the lock of a malloc() that has crashed
  if (child == 0) {
    execl("/bin/sh", "sh", "-c", command.data(), nullptr);
    _exit(1);
  }
  waitpid(child, nullptr, 0);
  std::raise(number);
}

[[gnu::constructor]] void report_crashes() {
  static std::array<char, 65536> memory;  // the program's own stack may have overflowed
  const stack_t stack{.ss_sp = memory.data(), .ss_flags = 0, .ss_size = memory.size()};
  sigaltstack(&stack, nullptr);
  void* first = nullptr;
  backtrace(&first, 1);  // its first call loads a library
  struct sigaction action{};
  action.sa_handler = report_crash;
  action.sa_flags = static_cast<int>(SA_ONSTACK | SA_RESETHAND);
  for (const int number : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) {
    sigaction(number, &action, nullptr);
  }
}

[[gnu::constructor]] void unbuffer_stdout() {
  std::setvbuf(stdout, nullptr, _IONBF, 0);
#ifdef COUT_HAS_OWN_BUFFER
  const std::ios_base::Init streams;
  std::cout << std::unitbuf;
#endif
}

}  // namespace
