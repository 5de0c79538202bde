"""The virtual machine that Apache Kafka's tools share in the tests."""


def test_a_tool_that_exits_the_machine_keeps_its_status_and_the_next_one_runs(java_tools):
    tool = java_tools.program("conformance/java/ExitWith.java")
    for status in (7, 0):
        assert java_tools.run(tool, status) == (status, f"{status}\n", "")
    assert len(java_tools.check("kafka-storage", "random-uuid").strip()) == 22
