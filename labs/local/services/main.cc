// kraftlab-first: the broker's commands of `kraftlab`, in a program that compiles in seconds. ./lab
// uses it until `kraftlab` is built, so that the first message does not wait for the labs.
#include <cstdio>

#include "labs/local/services/service_command.h"

int main(int argc, char** argv) {
  const auto status =
      kraftlab::run_service_command(kraftlab::broker_commands(), {argv + 1, argv + argc});
  if (!status) {
    std::fputs("kraftlab-first has only the broker's commands; see ./lab help\n", stderr);
  }
  return status.value_or(1);
}
