// Lab 27. The program is yours to build: README.md says what it must do.
#include "setup.h"  // configuration(), set(), create(), check(), stop_on_error

int main() {
  auto settings = configuration();
  // TODO: write each line of $LAB_DATA/input-$STAGE.txt to readings.
}
