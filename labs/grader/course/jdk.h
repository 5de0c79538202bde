// Whether this machine can compile a solution in Java. lab-java decides that.
#pragma once

#include <filesystem>
#include <string>

namespace kraftlab {

// Returns what is missing and how to install it, or an empty string if lab-java finds a JDK.
std::string why_no_jdk(const std::filesystem::path& labs);

// Returns whether a solution's `run` script needs lab-java, directly or through Kafka Connect.
inline bool calls_java(const std::string& run) {
  return run.contains("lab-java") || run.contains("connect-distributed") ||
         run.contains("connect-standalone");
}

}  // namespace kraftlab
