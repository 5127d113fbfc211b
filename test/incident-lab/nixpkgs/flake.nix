# Stands in for nixpkgs: Nix builds a system for the lab's NixOS from the options that the incident's modules use.
# It shares no code with Pointsman's reader. It builds only on a lab host, where it finds the stand-in's programs.
{
  outputs = { self }:
    let
      inherit (builtins) attrNames concatMap concatStringsSep foldl' isAttrs isFunction;

      merge = old: new: old // builtins.mapAttrs
        (name: value: if isAttrs value && isAttrs (old.${name} or null) then merge old.${name} value else value)
        new;
      load = path:
        let module = import path; in
        if isFunction module then module { config = { }; lib = { }; pkgs = { }; } else module;

      step = unit: command: undo: "${unit}.service\tcontinue\t${command}\t${undo}\n";
      cidr = { address, prefixLength, ... }: "${address}/${toString prefixLength}";
      ipStep = unit: object: words: step unit "ip ${object} replace ${words}" "ip ${object} del ${words}";

      interfaceSteps = name: { ipv4 ? { }, ... }:
        let
          unit = "network-addresses-${name}";
          onlink = route: if route ? options.onlink then " onlink" else "";
        in
        [ (step unit "ip link set dev ${name} up" "-") ]
        ++ map (each: ipStep unit "addr" "${cidr each} dev ${name}") (ipv4.addresses or [ ])
        ++ map (each: ipStep unit "route" "${cidr each} via ${each.via} dev ${name} proto static${onlink each}") (ipv4.routes or [ ]);

      # For a gateway with an interface, network-interfaces-scripted.nix first adds a route to the gateway itself.
      gatewaySteps = { address, interface }: [
        (ipStep "network-setup" "route" "${address} dev ${interface} proto static")
        (ipStep "network-setup" "route" "default via ${address} dev ${interface} proto static")
      ];

      build = { networking, services, boot, ... }: derivation {
        name = "nixos-system-${networking.hostName}-standin";
        system = "@PLATFORM@";
        builder = "/bin/sh";
        PATH = "/usr/bin";
        steps = concatStringsSep "" (
          map (key: step "systemd-sysctl" "sysctl -w ${key}=${toString boot.kernel.sysctl.${key}}" "-") (attrNames boot.kernel.sysctl)
          ++ concatMap (name: interfaceSteps name networking.interfaces.${name}) (attrNames networking.interfaces)
          ++ gatewaySteps networking.defaultGateway
        );
        flags = toString services.k3s.extraFlags + (if services.k3s ? serverAddr then " --server=${services.k3s.serverAddr}" else "");
        args = [ "-ec" ''
          library=/usr/local/lib/nixos-standin
          cp -R $library/first/* $out
          printf %s "$steps" >$out/network/steps
          sed -i "s|^\(ExecStart=[^ ]* [^ ]*\).*|\1 $flags|" $out/etc/systemd/system/k3s.service
          $library/add-units $out
        '' ];
      };
    in
    {
      lib.nixosSystem = { modules, ... }: {
        config.system.build.toplevel = build (foldl' merge { } (map load modules));
      };
    };
}
