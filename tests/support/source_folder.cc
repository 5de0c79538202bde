#include "tests/support/source_folder.h"

std::filesystem::path source_folder() {
  return KRAFTLAB_SOURCE_DIR;
}
