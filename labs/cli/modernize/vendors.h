// The conventions of the vendors' images: compose/image/vendors.txt, which the build embeds. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

// The text of that file.
std::string_view vendor_table();

// The arguments of the rows of that kind: of `vendor`, and of all vendors with the role broker,
// because files mix their conventions. What an image bundles is its own.
std::vector<std::vector<std::string>> broker_rows(std::string_view kind, std::string_view vendor);

// "confluentinc/cp-kafka" of "docker.io/confluentinc/cp-kafka:7.5.0".
std::string image_name(std::string_view image);

// The vendor of a broker's image, also under another owner's name; "": it is none.
std::string broker_vendor(std::string_view image);

}  // namespace kraftlab
