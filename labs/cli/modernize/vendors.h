// The conventions of the vendors' images: compose/image/vendors.txt, which the build embeds. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

// Returns the text of compose/image/vendors.txt.
std::string_view vendor_table();

// Returns the arguments of the table's rows of that kind. They come from `vendor` and from all
// vendors with the role broker, because files mix their conventions. Rows of the kind `bundles`
// come only from `vendor`.
std::vector<std::vector<std::string>> broker_rows(std::string_view kind, std::string_view vendor);

// Returns "confluentinc/cp-kafka" for "docker.io/confluentinc/cp-kafka:7.5.0".
std::string image_name(std::string_view image);

// Returns the vendor of a broker's image, also under another owner's name. Returns "" for any other
// image.
std::string broker_vendor(std::string_view image);

}  // namespace kraftlab
