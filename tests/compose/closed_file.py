"""Makes anybody's compose file safe to run: only its Kafka, ZooKeeper and init services on kraftlab's image.

The result has one network without a way out, publishes no port, and mounts nothing from outside its folder.
A service named HOST stands for the user's machine: it relays the ports that the file publishes."""

import ipaddress
import re

import yaml

from compose.vendors import is_replaceable
from support.engine import IMAGE

HOST = "users-machine"
COPIED = ("hostname", "environment", "command", "entrypoint", "user", "working_dir")


class TextLoader(yaml.SafeLoader):
    """Leaves `yes`, `true` and `1` as they are written, as Compose does in variables."""


for tag in ("bool", "int", "float", "timestamp"):
    TextLoader.add_constructor(f"tag:yaml.org,2002:{tag}", yaml.SafeLoader.construct_scalar)


def with_defaults(text):
    return re.sub(r"\$\{\w+:?-([^}]*)\}", r"\1", str(text))


def is_inside(folder, path):
    return not re.search(r"[$~]", path) and (folder / path).resolve().is_relative_to(folder.resolve())


def closed_volume(volume, folder, named):
    """The same mount, or a new volume in place of a folder elsewhere. None for a socket or a file elsewhere."""
    if isinstance(volume, dict):
        source, target = volume.get("source", ""), volume["target"]
    else:
        source, _, target = with_defaults(volume).partition(":")
    if not source or not target or source.endswith(".sock"):
        return None
    if source.startswith(".") and is_inside(folder, source):
        if not (folder / source).exists():  # writable for every user, as Docker Desktop presents it
            (folder / source).mkdir(parents=True)
            (folder / source).chmod(0o777)
        return f"{source}:{target}"
    if re.search(r"(\.\w+|/localtime|/timezone)(:\w+)?$", target):
        return None
    name = re.sub(r"\W", "_", source).strip("_") or "volume"
    named[name] = {}
    return f"{name}:{target}"


def published_ports(service):
    for port in service.get("ports") or []:
        if isinstance(port, dict):
            port = f"{port.get('published', '')}:{port['target']}"
        if found := re.search(r"(\d+):(\d+)(/tcp)?$", with_defaults(port)):
            yield found[1], found[2]


def aliases(name, services):
    service = services[name]
    found = [service[key] for key in ("container_name", "hostname") if key in service]
    if isinstance(service.get("networks"), dict):
        found += [alias for network in service["networks"].values() for alias in (network or {}).get("aliases", [])]
    links = [link.split(":") for other in services.values() for link in other.get("links", [])]
    return sorted({*found, *(link[-1] for link in links if link[0] == name)})


def closed_service(name, services, folder, project, named):
    service = services[name]
    closed = {key: service[key] for key in COPIED if service.get(key) is not None}
    closed["networks"] = {"default": {"aliases": aliases(name, services)}}
    if "container_name" in service:
        closed["container_name"] = f"{project}-{service['container_name']}"
    files = service.get("env_file", [])
    files = [
        file["path"] if isinstance(file, dict) else file for file in ([files] if isinstance(files, str) else files)
    ]
    closed["env_file"] = [file for file in files if is_inside(folder, file)]
    closed["volumes"] = [made for one in service.get("volumes") or [] if (made := closed_volume(one, folder, named))]
    if "test" in service.get("healthcheck", {}):
        closed["healthcheck"] = {
            "test": service["healthcheck"]["test"],
            "interval": "1s",
            "timeout": "10s",
            "retries": 40,
        }
    needs = service.get("depends_on", [])
    needs = needs if isinstance(needs, dict) else {other: {"condition": "service_started"} for other in needs}
    closed["depends_on"] = {other: {"condition": how["condition"]} for other, how in needs.items() if other in services}
    return closed


def advertised_address(services):
    """The address of the user's machine, if the brokers advertise one."""
    for service in services.values():
        variables = service.get("environment") or []
        lines = [f"{name}={value}" for name, value in variables.items()] if isinstance(variables, dict) else variables
        for line in lines:
            for text in re.findall(r"\d+\.\d+\.\d+\.\d+", line if "ADVERTISED" in line else ""):
                address = ipaddress.ip_address(text)
                if not address.is_loopback and not address.is_unspecified:
                    return address
    return None


def closed_file(text, folder, project):
    """Raises ValueError if the text is no compose file with Kafka."""
    try:
        services = yaml.load(text, TextLoader)["services"]
    except (yaml.YAMLError, KeyError, TypeError) as error:
        raise ValueError(f"not a compose file: {' '.join(str(error).split())[:200]}") from error
    services = {name: one for name, one in services.items() if is_replaceable(with_defaults(one.get("image", "")))}
    if not services:
        raise ValueError("no service has an image of vendors.txt")
    named = {}
    closed = {name: closed_service(name, services, folder, project, named) for name in services}
    relays = [
        f"busybox nc -ll -p {outer} -e nc -N {name} {inner} &"
        for name, service in services.items()
        for outer, inner in published_ports(service)
        if re.fullmatch(r"[\w.-]+", name)
    ]
    closed[HOST] = {
        "command": ["sh", "-c", " ".join([*relays, "exec sleep infinity"])],
        "networks": {"default": {"aliases": ["host.docker.internal"]}},
    }
    # Without an address on the bridge, the machine that runs Docker is not on this network.
    network = {"internal": True, "driver_opts": {"com.docker.network.bridge.inhibit_ipv4": "true"}}
    if address := advertised_address(services):
        subnet = ipaddress.ip_network(f"{address}/24", strict=False)
        others = next(half for half in subnet.subnets() if address not in half)
        network["ipam"] = {"config": [{"subnet": str(subnet), "ip_range": str(others), "gateway": str(others[2])}]}
        closed[HOST]["networks"]["default"]["ipv4_address"] = str(address)
    for service in closed.values():
        service.update(image=IMAGE, pull_policy="never", dns="127.0.0.1")  # no name is looked up outside
    return {"services": closed, "volumes": named, "networks": {"default": network}}
