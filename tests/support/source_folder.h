// Where the project's sources are, for tests that read files among them.
//
// Only source_folder.cc is compiled with this path, so a compiler cache serves all other tests to every
// checkout.
#pragma once

#include <filesystem>

std::filesystem::path source_folder();
