// StderrTee: while it lives, what this program and its new children write to stderr still gets there,
// and its beginning is also kept.
#pragma once

#include <string>
#include <thread>

#include "labs/local/os/descriptor.h"

namespace kraftlab {

class StderrTee {
 public:
  StderrTee();  // keeps nothing if no descriptor is left
  StderrTee(const StderrTee&) = delete;
  StderrTee& operator=(const StderrTee&) = delete;
  ~StderrTee() { finish(); }

  // Gives stderr back, and returns the first 256 KiB.
  const std::string& finish();

 private:
  void copy(const std::stop_token& stop);

  Descriptor original_;
  Descriptor pipe_;
  std::string kept_;
  std::jthread copier_;
};

}  // namespace kraftlab
