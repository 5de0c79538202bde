// Lab 29. The program is yours to build: README.md says what it must do.
#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

int main() {
  auto settings = configuration();
  // TODO: add up transfers, and write each new sum to balances.
}
