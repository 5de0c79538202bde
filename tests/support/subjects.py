"""Which tests concern a folder of the checkout, for `./lab test --long --for FOLDER`."""

import re

# For a folder or file, a pattern for the start of the ids of its tests. A folder also gets the rows above and below it.
SUBJECTS = {
    "protocol": "conformance/|clients/|twin/",
    "broker/client": "conformance/(tools_|silent_peers)|faults/silent_address",
    "broker/config": "conformance/.*(config|setting)|twin/setups",
    "broker/core/controller": "conformance/(membership|operating|quorum|replication)|faults/failover|twin/cluster/",
    "broker/core/coordinator": "conformance/.*(group|transaction|share)|clients/",
    "broker/core/group": "conformance/.*(group|kafdrop|streams)|clients/|twin/twin",
    "broker/core/log": "conformance/(boot|compact|dump_log)|faults/(kill|.*disk)|twin/(twin|rare_steps)",
    "broker/core/quota": "conformance/.*quota",
    "broker/core/raft": "conformance/(boot|membership|operating|quorum)|faults/failover|twin/cluster/",
    "broker/core/replica": "conformance/(replication|lost_connections)|clients/rolling|faults/failover|twin/cluster/",
    "broker/core/security": "conformance/.*(author|secur|token)|faults/hostile_login|twin/setups",
    "broker/core/share": "conformance/.*share|clients/(rolling|share)",
    "broker/core/txn": "conformance/.*transaction|clients/(committed_reads|connect|streams)|twin/twin",
    "broker/credentials": "conformance/.*(kerberos|secur|token)|twin/setups",
    "broker/evidence": "released/|labs/diagnoses",
    "broker/handlers": "conformance/|clients/|faults/hostile|twin/",
    "broker/io": "faults/|conformance/(lost_connections|silent_peers)",
    "broker/node": "conformance/(?!tools_)|clients/|faults/|twin/",
    "broker/node/zookeeper": "zookeeper/",
    "broker/tools": "conformance/(.*tools|dump_log|silent_peers)",
    "broker/tools/zookeeper": "zookeeper/",
    "broker/zookeeper": "zookeeper/",
    "compose": "compose/",
    "labs/classroom": "labs/(class|sandbox)",
    "labs/cli": "labs/(?!solutions|mutants|slow_programs|engine|diagnoses)|systems/",
    "labs/console": "console/",
    "labs/drills": "drills/",
    "labs/grader/diagnoses": "labs/(diagnose|summaries)|drills/diagnose",
    "labs/grader/model": "labs/(mutants|unlisted_programs)|released/",
    "labs/grader/proxy": "labs/(engine|tap)",
    "labs/grader/run": "labs/(mutants|own_broker|program_files|saved_files|slow_programs)",
    "labs/grader/sandbox": "labs/sandbox",
    "labs/grader/verdict": "labs/(advice|ordinary_errors|unlisted_programs|what_went_wrong)",
    "labs/local": "labs/(notes|up_)|fixture/|drills/lifecycle",
    "labs/packaging": "installing/|systems/",
    "labs/python": "fixture/",
    "labs/runtime": "labs/(client_defaults|connect_scripts|java|program_files|starters|try)",
    "labs/schema_registry": "schemas/",
    "labs/testing": "fixture/",
    "notes": "labs/(client_defaults|notes)|conformance/production_advice",
}


def is_within(path, folder):
    return f"{path}/".startswith(f"{folder}/")


def concerns(test_id, folder):
    """A test also concerns its own folder, and the lab whose number begins its parameters."""
    if is_within(f"tests/{test_id.partition('::')[0]}", folder):
        return True
    if lab := re.match(r"labs/(\d\d)_", folder):
        return bool(re.match(rf"(labs|console)/.*(\[|lab_){lab[1]}(\b|_)", test_id))
    rows = [tests for path, tests in SUBJECTS.items() if is_within(path, folder) or is_within(folder, path)]
    return any(re.match(tests, test_id) for tests in rows)
