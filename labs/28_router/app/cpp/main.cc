// Lab 28. The program is yours to build: README.md says what it must do.
#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

int main() {
  auto settings = configuration();
  // TODO: copy each record of events to clicks, purchases or dead-letters.
}
