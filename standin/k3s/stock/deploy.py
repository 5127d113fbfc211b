"""Applies the files in `server/manifests` (pkg/deploy/controller.go), after writing those of k3s there (pkg/deploy/stage.go)."""
import os

import process
from configuration import HERE

OWN = f"{HERE}/stock"
PACKAGED = ("coredns", "traefik")
ENDINGS = (".yaml", ".yml", ".json")


class Manifests:
    def __init__(self, node, client):
        self._client = client
        self._folder = f"{node.data}/server/manifests"
        self._disabled = set(node.all("disable"))
        # Until one pass has had no error, each applies all files, changed or not.
        self._is_forced = True
        self._applied = {}
        os.makedirs(self._folder, mode=0o700, exist_ok=True)
        for name in set(PACKAGED) - self._disabled:
            process.keep(f"{self._folder}/{name}.yaml", process.read(f"{OWN}/{name}.yaml"))

    def sync(self):
        if self._is_forced:
            kubectl("apply", "-f", f"{OWN}/helm-charts.yaml")
        paths = sorted(f"{folder}/{name}" for folder, _, names in os.walk(self._folder, followlinks=True) for name in names)
        # A `.skip` file counts in every folder.
        skipped = {os.path.basename(path).removesuffix(".skip") for path in paths if path.endswith(".skip")}
        errors = []
        for path in (each for each in paths if each.lower().endswith(ENDINGS)):
            name = os.path.basename(path)
            try:
                if self._is_disabled(path):
                    kubectl("delete", "--ignore-not-found", "--wait=false", "-f", path)
                    os.remove(path)
                elif name not in skipped and not name.startswith("."):
                    self._apply(path)
            except process.Fatal as error:
                errors.append(f"failed to process {path}: {error}")
        self._follow_chart()
        if errors:
            raise process.Fatal("; ".join(errors))
        if self._is_forced:
            process.log("info", "Applied all manifests")
        self._is_forced = False

    def _is_disabled(self, path):
        """By the file's name without its ending, or by a folder above it."""
        *folders, name = os.path.relpath(path, self._folder).split("/")
        names = {"/".join(folders[: count + 1]) for count in range(len(folders))}
        return bool(self._disabled & {*names, os.path.splitext(name)[0]})

    def _apply(self, path):
        """k3s merges three ways, as kubectl does: a field of the file wins, and any other stays (wrangler, pkg/apply/desiredset_compare.go)."""
        text = process.read(path)
        if self._is_forced or self._applied.get(path) != text:
            kubectl("apply", "-f", path)
            self._applied[path] = text

    def _follow_chart(self):
        """The manifest has only a HelmChart, so a start leaves Traefik's own objects alone."""
        place, named = "namespaces/kube-system", {"fieldSelector": "metadata.name=traefik"}
        is_wanted = self._client.list(f"/apis/helm.cattle.io/v1/{place}/helmcharts", **named)
        is_there = self._client.list(f"/apis/apps/v1/{place}/deployments", **named)
        if bool(is_wanted) != bool(is_there):
            kubectl("apply" if is_wanted else "delete", "-f", f"{OWN}/traefik-chart.yaml")


def kubectl(*words):
    process.output(f"{HERE}/kubectl", "--kubeconfig=/etc/rancher/k3s/k3s.yaml", "--request-timeout=20s", *words)
