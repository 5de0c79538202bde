// The transaction index of a segment: which transactions were aborted by a marker in it.
//
//    00000000000000000042.txnindex
//    | int16 version 0 | int64 producer id | int64 first offset | int64 last offset
//    | int64 last stable offset |                                               34 bytes
//
//    offset   50   51   52   53   54   55   56          first offset   50
//             A    B    A    A    A's  B    B           last offset    54, the marker
//                            abort marker               last stable offset   51: B is still open
//
// A reader at isolation level read_committed gets the entries that overlap what it reads, and drops
// the records of these producers from the first offset up to the marker. The last stable offset
// ends a search: no later entry begins below it.
//
// Each entry is written with its marker. The file exists once there is an entry. After an unclean
// stop, recovery rebuilds the entries for the batches that it checks (recovery.cc).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/log/big_endian.h"
#include "broker/core/log/index_file.h"

namespace kafka {

struct AbortedTransaction {
  static constexpr size_t bytes = 34;
  int64_t producer_id = no_producer_id;
  int64_t first_offset = no_offset;
  int64_t last_offset = no_offset;  // of the marker
  int64_t last_stable_offset = no_offset;

  void encode(uint8_t* out) const {
    store_big_endian(out, int16_t{0});
    store_big_endian(out + 2, producer_id);
    store_big_endian(out + 10, first_offset);
    store_big_endian(out + 18, last_offset);
    store_big_endian(out + 26, last_stable_offset);
  }
  static AbortedTransaction decode(const uint8_t* in) {
    return {load_big_endian<int64_t>(in + 2), load_big_endian<int64_t>(in + 10),
            load_big_endian<int64_t>(in + 18), load_big_endian<int64_t>(in + 26)};
  }
  bool is_padding() const { return last_offset == 0; }  // a marker follows at least one record
  bool is_before(const AbortedTransaction& next) const { return last_offset < next.last_offset; }
  friend bool operator==(const AbortedTransaction&, const AbortedTransaction&) = default;
};

class TransactionIndex : public IndexFile<AbortedTransaction> {
 public:
  TransactionIndex(Files& files, std::string path) : IndexFile(files, std::move(path)) {}

  // Writes the entry at once.
  Result<> add(const AbortedTransaction& aborted);

  // Adds the transactions that have offsets in [first, end) to `found`.
  // True: no later segment has another one.
  Result<bool> collect(int64_t first, int64_t end, std::vector<AbortedTransaction>& found);

  // An fsync; nullptr if there is no file.
  Result<std::unique_ptr<PendingSync>> prepare_sync();

  // Removes the transactions whose markers are at or above `offset`.
  Result<> truncate_to_offset(int64_t offset);
  // The same after an unclean stop. A power loss may leave zeros between the unsynced sectors. So
  // everything from the first entry that is out of order is dropped.
  Result<> recover_below(int64_t offset);
  // Like truncate_to_offset(), but moves the entries to `next`, whose segment begins at `offset`.
  Result<> move_from(int64_t offset, TransactionIndex& next);

 private:
  Result<> load_once() { return loaded() ? Result<>{} : load(); }
};

}  // namespace kafka
