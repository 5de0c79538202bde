// Optimized copies of the templates in which the quick build's broker spends the most time. The
// linker keeps the first copy of a function, and reads this file before the unoptimized libraries
// (labs/packaging/quick_build.cmake). A change here affects only speed.
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/coordinator/keyed_record.h"
#include "broker/core/group/offset_store.h"
#include "protocol/api/08_offset_commit.h"

template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<uint8_t>;

// An offset commit runs these templates for each of its partitions.
template class std::vector<kafka::OffsetCommitRequest::OffsetCommitRequestPartition>;
template class std::vector<kafka::OffsetCommitResponse::OffsetCommitResponsePartition>;
template auto kafka::OffsetStore::Partitions::lower_bound(const int32_t&) -> iterator;
template auto kafka::OffsetStore::Topics::operator[](const std::string&) -> mapped_type&;
template auto kafka::OffsetStore::Groups::operator[](const std::string&) -> mapped_type&;

namespace kafka {

template KeyAndValue encode_keyed(const KeyedRecord<OffsetCommitKey, OffsetCommitValue>&, int16_t);
template Result<> decode_into(Reader&, int16_t, OffsetCommitRequest&);
template Result<> encode(const OffsetCommitResponse&, int16_t, Writer&);

}  // namespace kafka
