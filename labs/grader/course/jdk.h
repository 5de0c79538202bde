// Whether this machine can compile a solution in Java. lab-java decides that.
#pragma once

#include <filesystem>
#include <string>

namespace kraftlab {

// What is missing, and how to install it. Empty if lab-java finds a JDK.
std::string why_no_jdk(const std::filesystem::path& labs);

// The text of a `run` needs lab-java, by itself or through Kafka Connect.
inline bool calls_java(const std::string& run) {
  return run.contains("lab-java") || run.contains("connect-distributed") ||
         run.contains("connect-standalone");
}

}  // namespace kraftlab
