"""Switches in lab 18's reference broker: the stage, a piece of its source, and what takes its place. Each breaks one
sentence of that stage's text. The patches in the lab's author/ folder break the others."""

SWITCHES = {
    "a reset connection ends the broker": (
        1,
        "        except (OSError, ValueError) as error:",
        "        except ConnectionResetError:\n            os._exit(1)\n        except (OSError, ValueError) as error:",
    ),
    "frames above 64 KiB close": (1, "if size < 0 or", "if size < 0 or size > 65536 or"),
    "a thread for each request": (
        8,
        "if (answer := handle(Reader(frame))) is not None:",
        "if frame[:2] == b'\\0\\1':\n"
        "                    send = lambda frame=frame: connection.sendall(blob(handle(Reader(frame))))\n"
        "                    threading.Thread(target=send).start()\n"
        "                elif (answer := handle(Reader(frame))) is not None:",
    ),
    "only version 3 is refused": (
        2,
        "if key in APIS and APIS[key][0] == version:",
        "if key in APIS and (APIS[key][0] == version or (key == 18 and version < 3)):",
    ),
    "any version is answered": (
        2,
        "if key in APIS and APIS[key][0] == version:",
        "if key in APIS and (APIS[key][0] == version or key != 18):",
    ),
    "an unknown API is answered": (2, 'raise ValueError(f"no API {key} in version {version}")', "body = int16(35)"),
    "an unknown topic is created": (
        3,
        "        return int16(error) + string(name) + int8(0) + array(map(partition, range(TOPICS.get(name, 0))))",
        "        count = TOPICS.setdefault(name, 0)\n"
        "        return int16(error) + string(name) + int8(0) + array(map(partition, range(count)))",
    ),
    "a torn batch is stored": (4, " or len(data) != 12 + Reader(data[8:12]).int32()", ""),
    "batches above 64 KiB close": (4, "if len(data) < self.HEADER_SIZE or", "if not 61 <= len(data) <= 65536 or"),
    "a negative partition counts from the end": (
        4,
        "        log = logs.get((topic, index))\n",
        "        log = logs.get((topic, index + TOPICS[topic] if index < 0 else index))\n",
    ),
    "an error has the base offset 0": (4, "(UNKNOWN_TOPIC_OR_PARTITION, -1)", "(UNKNOWN_TOPIC_OR_PARTITION, 0)"),
    "an unknown partition has the offset 0": (6, "+ int64(-1) + int64(-1)\n", "+ int64(-1) + int64(0)\n"),
    "a batch that does not fit is skipped": (
        7,
        "> max_bytes:\n                break",
        "> max_bytes:\n                continue",
    ),
    "an exact fit is left out": (7, "len(batch.data) > max_bytes", "len(batch.data) >= max_bytes"),
    "only one batch is sent": (7, "in self.batches[first:]:", "in self.batches[first : first + 1]:"),
    "the last batch is cut": (
        7,
        "> max_bytes:\n                break",
        "> max_bytes:\n                records += batch.data[: max(0, max_bytes - len(records))]\n"
        "                break",
    ),
    "an error has a high watermark": (7, "OFFSET_OUT_OF_RANGE, -1,", "OFFSET_OUT_OF_RANGE, log.end_offset,"),
    "any append ends a wait": (
        8,
        "changed.wait_for(ready, max_wait_ms / 1000)",
        "ready() or changed.wait(max_wait_ms / 1000)",
    ),
    "each wait is 500 ms": (8, "changed.wait_for(ready, max_wait_ms / 1000)", "changed.wait_for(ready, 0.5)"),
    "each append renews the wait": (
        8,
        "changed.wait_for(ready, max_wait_ms / 1000)",
        "while not ready() and changed.wait(max_wait_ms / 1000): pass",
    ),
    "an offset beyond the end waits": (8, ".end_offset == offset", ".end_offset <= offset"),
    "only the first partition wakes": (
        8,
        "changed.wait_for(ready, max_wait_ms / 1000)",
        "if not ready():\n        first = topics[0][0], topics[0][1][0][0], topics[0][1][0][1][0]\n"
        "        changed.wait_for(lambda: not must_wait(*first), max_wait_ms / 1000)",
    ),
    "the offset 0 counts as none": (
        9,
        "committed.get((group_id, topic, index), -1)",
        "committed.get((group_id, topic, index)) or -1",
    ),
    "null metadata closes": (
        9,
        "(request.int64(), request.string())",
        "(request.int64(), str.strip(request.string()))",
    ),
    "all groups are one": (10, "defaultdict(Group)", "defaultdict(lambda one=Group(): one)"),
    "the last protocol is chosen": (
        10,
        "next(iter(self.members[self.leader].protocols)",
        "next(reversed(self.members[self.leader].protocols)",
    ),
    "a leave ends no wait": (
        11,
        "        del self.members[member_id]\n        self.rebalance()",
        "        del self.members[member_id]\n        self.rebalancing = bool(self.members)\n"
        "        changed.notify_all()",
    ),
    "a sync succeeds during a rebalance": (
        11,
        "error, assignment = group.check(member_id, generation)",
        "error, assignment = group.check_member(member_id, generation)",
    ),
    "a commit fails during a rebalance": (11, "groups[group_id].check_member(", "groups[group_id].check("),
    "the generation is checked first": (
        11,
        "        if member_id not in self.members:\n            return UNKNOWN_MEMBER_ID",
        "        if member_id not in self.members and generation == self.generation:\n"
        "            return UNKNOWN_MEMBER_ID",
    ),
    "a missing assignment closes": (11, 'group.assignments.get(member_id, b"")', "group.assignments[member_id]"),
    "a rebalance ends no sync": (11, " or group.check(member_id, generation) != NONE)", ")"),
    "a request outlives its member": (11, "done() or member_id not in self.members", "done()"),
    "a heartbeat waits for the leader": (
        11,
        "return int16(group.check(member_id, generation))",
        "return int16(group.check(member_id, generation) or (27 if group.assignments is None else 0))",
    ),
    "a waiting member expires": (
        12,
        "if not member.waiting and silent_ms >",
        "if member.last_answered and silent_ms >",
    ),
    "a new member expires while it waits": (
        12,
        "                    if not member.waiting and silent_ms >",
        "                    if not member.last_answered:\n"
        "                        member.last_answered = time.monotonic()\n"
        "                    elif (member.joined or not member.waiting) and silent_ms >",
    ),
    "an error renews no session": (
        12,
        "    group.renew_session(member_id)\n    return int16(group.check(",
        "    if not group.rebalancing:\n        group.renew_session(member_id)\n    return int16(group.check(",
    ),
    "a sync renews no session": (
        12,
        "    group.renew_session(member_id)\n    return int16(error)",
        "    return int16(error)",
    ),
    "all batches are remembered": (13, "deque(maxlen=5)", "deque()"),
    "only base sequences are compared": (
        13,
        "earlier.sequences == batch.sequences",
        "earlier.sequences[0] == batch.sequences[0]",
    ),
    "a first batch has any sequence": (13, "if recent else 0)", "if recent else batch.sequences.start)"),
    "only the last batch is restored": (
        15,
        "        self.file.truncate(start)",
        "        self.file.truncate(start)\n        for recent in self.last_five.values():\n"
        "            while len(recent) > 1:\n                recent.popleft()",
    ),
    "member ids are counted": (15, "str(uuid.uuid4())", "str(next(vars(uuid).setdefault('ids', iter(range(999)))))"),
    "a group id has no newline": (
        15,
        'json.dumps([group_id, topic, index, offset]) + "\\n"',
        'json.dumps([group_id.split("\\n")[0], topic, index, offset]) + "\\n"',
    ),
}
