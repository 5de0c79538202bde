#include "labs/cli/modernize/vendors.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <sstream>

#include "labs/cli/modernize/text_changes.h"

namespace kraftlab {
namespace {

struct VendorRow {
  std::string vendor;
  std::string role;
  std::string kind;
  std::vector<std::string> arguments;
};

std::vector<VendorRow> read_vendor_rows() {
  std::vector<VendorRow> rows;
  std::map<std::string, std::string> roles;
  for (const std::string_view line : lines_in(vendor_table())) {
    std::istringstream words{std::string(line)};
    VendorRow row;
    if (line.starts_with('#') || !(words >> row.vendor >> row.kind)) {
      continue;
    }
    row.arguments.assign(std::istream_iterator<std::string>(words), {});
    if (row.kind == "role") {
      roles[row.vendor] = row.arguments.at(0);
    }
    row.role = roles[row.vendor];
    rows.push_back(std::move(row));
  }
  return rows;
}

const std::vector<VendorRow>& vendor_rows() {
  static const std::vector<VendorRow> rows = read_vendor_rows();
  return rows;
}

std::string last_part(const std::string& name) {
  return name.substr(name.rfind('/') + 1);
}

}  // namespace

std::vector<std::vector<std::string>> broker_rows(std::string_view kind, std::string_view vendor) {
  std::vector<std::vector<std::string>> found;
  for (const VendorRow& row : vendor_rows()) {
    if (row.kind == kind && ((row.role == "broker" && kind != "bundles") || row.vendor == vendor)) {
      found.push_back(row.arguments);
    }
  }
  return found;
}

std::string image_name(std::string_view image) {
  const size_t last = image.rfind('/') + 1;
  const size_t owner = last < 2 ? 0 : image.rfind('/', last - 2) + 1;
  return std::string(image.substr(owner, image.find_first_of(":@", last) - owner));
}

std::string broker_vendor(std::string_view image) {
  const std::string name = image_name(image);
  std::string similar;
  for (const VendorRow& row : vendor_rows()) {
    if (row.kind != "image" || row.role == "zookeeper" || row.role == "registry") {
      continue;
    }
    if (std::ranges::count(row.arguments, name) > 0) {
      return row.vendor;
    }
    if (similar.empty() && std::ranges::count(row.arguments, last_part(name), last_part) > 0) {
      similar = row.vendor;
    }
  }
  return similar;
}

}  // namespace kraftlab
