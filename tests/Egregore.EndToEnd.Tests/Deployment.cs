using System.CommandLine.Parsing;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Egregore.Tools.Bench.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Two nodes of Eights and a round-robin proxy, as a file in the <c>deploy</c> folder describes them. No container
/// runs: each node is a process with the file's arguments, environment and mounts. Only addresses and folders are
/// changed.
/// </summary>
internal sealed partial class Deployment : IDisposable
{
    public const string Domain = "play.example";
    public const string ApiKey = "0123456789abcdef0123456789abcdef";

    private const StringComparison Ordinal = StringComparison.Ordinal;

    /// <summary>The files and secrets that the guide tells the operator to create.</summary>
    private static readonly Dictionary<string, string> Secrets = new()
    {
        ["api-keys"] = $"ada:host={ApiKey}",
        ["turn.secret"] = "the secret of the TURN server",
        ["db-password"] = "the password of the database",
    };

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-deploy-").FullName;
    private readonly Postgres _postgres = new();
    private readonly List<MakerCommand> _processes = [];
    private ServiceProcess? _proxy;

    /// <summary>Where players open the game.</summary>
    public string Address { get; private set; } = $"https://{Domain}";

    /// <summary>The loopback port of the proxy, to which all names below <see cref="Domain"/> lead.</summary>
    public int ProxyPort => _proxy!.Port;

    /// <summary>The addresses on which the nodes listen.</summary>
    public string[] Nodes { get; } = [NewAddress(), NewAddress()];

    public string Log => string.Join('\n', _processes.Select(process => process.Output));

    public Task StartAsync(string file) =>
        file switch
        {
            "compose.yaml" => StartComposeAsync(),
            "kubernetes.yaml" => StartKubernetesAsync(),
            "nginx.conf" => StartNginxAsync(),
            _ => throw new ArgumentException($"Nothing starts {file}."),
        };

    /// <summary>A client of the proxy whose connections come from a loopback address of its own.</summary>
    public HttpClient ClientAt(string source)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            // Caddy signs its own certificates here.
            SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
            ConnectCallback = async (_, cancel) =>
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
                await socket.ConnectAsync(IPAddress.Loopback, ProxyPort, cancel);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        return new HttpClient(handler) { BaseAddress = new Uri(Address) };
    }

    public void Dispose()
    {
        _proxy?.Dispose();
        _processes.ForEach(process => process.Dispose());
        _postgres.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static string NewAddress() => $"127.0.0.1:{Postgres.FreePort()}";

    private static List<dynamic> ReadYaml(string text)
    {
        var (parser, documents) = (new MergingParser(new Parser(new StringReader(text))), new List<dynamic>());
        parser.Consume<YamlDotNet.Core.Events.StreamStart>();
        while (parser.Accept<YamlDotNet.Core.Events.DocumentStart>(out _))
            documents.Add(new Deserializer().Deserialize<object>(parser));
        return documents;
    }

    private static List<string> Texts(object list) => [.. ((List<object>)list).Cast<string>()];

    private static Dictionary<string, string> Pairs(object map) =>
        ((Dictionary<object, object>)map).ToDictionary(pair => (string)pair.Key, pair => (string)pair.Value);

    private async Task StartComposeAsync()
    {
        var dotEnv = new Dictionary<string, string> { ["DOMAIN"] = Domain, ["DB_PASSWORD"] = Secrets["db-password"] };
        var text = ComposeVariable().Replace(Guide.Deployed("compose.yaml"), match => dotEnv[match.Groups[1].Value]);
        var services = ReadYaml(text)[0]["services"];
        var caddyfile = Guide.Deployed("Caddyfile");
        foreach (var (name, value) in Pairs((object)services["proxy"]["environment"]))
            caddyfile = caddyfile.Replace($"{{${name}}}", value, Ordinal);
        string[] names = ["node-a", "node-b"];
        for (var i = 0; i < names.Length; i++)
        {
            var service = services[names[i]];
            foreach (var secret in Texts((object)service["secrets"]))
                Mount(i, $"/run/secrets/{secret}", Secrets[secret]);
            var keys = Texts((object)service["volumes"]).Single(volume => volume.StartsWith("./keys:", Ordinal));
            Mount(i, $"{keys.Split(':')[1]}/api-keys", Secrets["api-keys"]);
            var arguments = CommandLineParser.SplitCommandLine((string)service["command"]);
            await StartNodeAsync(i, [.. arguments], Pairs((object)service["environment"]));

            var check = Texts((object)service["healthcheck"]["test"])
                .ConvertAll(word => word.Replace("127.0.0.1/5170", Nodes[i].Replace(':', '/'), Ordinal));
            using var health = new MakerCommand(_folder, _folder, [.. check.Skip(2)], check[1]);
            await health.EndsAsync();
            caddyfile = caddyfile.Replace($"{names[i]}:5170", Nodes[i], Ordinal);
        }

        _proxy = await Guide.StartCaddyAsync(caddyfile);
    }

    /// <summary>Caddy stands in for the ingress controller, with the routes of the Ingress and its Services.</summary>
    private async Task StartKubernetesAsync()
    {
        var objects = Guide.Deployed("kubernetes.yaml").Split("\n---\n").Select(text => ReadYaml(text)[0]).ToList();
        var pod = Spec("StatefulSet", "world")["template"];
        var container = pod["spec"]["containers"][0];
        var labels = new List<Dictionary<string, string>>();
        for (var i = 0; i < Nodes.Length; i++)
        {
            labels.Add(new(Pairs((object)pod["metadata"]["labels"])));
            labels[i]["statefulset.kubernetes.io/pod-name"] = $"world-{i}";
            var fields = new Dictionary<string, string>
            {
                ["metadata.name"] = $"world-{i}",
                ["status.podIP"] = "10.1.0.1",
            };
            var environment = new Dictionary<string, string>();
            foreach (var variable in container["env"])
            {
                var source = variable["valueFrom"];
                environment[(string)variable["name"]] = (bool)source.ContainsKey("fieldRef")
                    ? fields[(string)source["fieldRef"]["fieldPath"]]
                    : Secrets[(string)source["secretKeyRef"]["key"]];
            }

            foreach (var volume in pod["spec"]["volumes"])
            {
                var mount = ((List<dynamic>)container["volumeMounts"]).Single(one => one["name"] == volume["name"]);
                foreach (var item in volume["secret"]["items"])
                    Mount(i, $"{mount["mountPath"]}/{item["path"]}", Secrets[(string)item["key"]]);
            }

            var arguments = Texts((object)container["args"])
                .Select(argument => PodVariable().Replace(argument, match => environment[match.Groups[1].Value]))
                .SelectMany(argument => argument.Split('=', 2));
            await StartNodeAsync(i, [.. arguments], environment);
            using var http = new HttpClient();
            foreach (var probe in (string[])["readinessProbe", "livenessProbe"])
                await http.GetStringAsync($"http://{Nodes[i]}{(string)container[probe]["httpGet"]["path"]}");
        }

        var caddyfile = "";
        foreach (var rule in Spec("Ingress", "world")["rules"])
        {
            var service = Spec("Service", (string)rule["http"]["paths"][0]["backend"]["service"]["name"]);
            var selector = Pairs((object)service["selector"]);
            var pods = string.Join(' ', Nodes.Where((_, i) => !selector.Except(labels[i]).Any()));
            caddyfile += $"{rule["host"]} {{\n reverse_proxy {pods} {{\n lb_policy round_robin\n }}\n}}\n";
        }

        _proxy = await Guide.StartCaddyAsync(caddyfile);

        dynamic Spec(string kind, string name) =>
            objects.Single(one => one["kind"] == kind && one["metadata"]["name"] == name)["spec"];
    }

    /// <summary>The file has no TLS until certbot has changed it, so the game's name is <c>localhost</c>.</summary>
    private async Task StartNginxAsync()
    {
        _proxy = await Guide.StartNginxAsync(Nodes);
        Address = $"http://localhost:{_proxy.Port}";
        for (var i = 0; i < Nodes.Length; i++)
        {
            Mount(i, "/api-keys", Secrets["api-keys"]);
            var command =
                $"MyGame.dll --url URL --data /data --cluster Host=db --node-endpoint ENDPOINT --origin {Address} "
                + "--api-keys /api-keys";
            await StartNodeAsync(i, [.. command.Split(' ')], []);
        }
    }

    private void Mount(int node, string path, string text)
    {
        var file = new FileInfo($"{_folder}/{node}{path}");
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
    }

    private async Task StartNodeAsync(int node, List<string> words, Dictionary<string, string> environment)
    {
        var arguments = words
            .Prepend("")
            .Zip(words, (flag, word) => (flag, word) switch
                {
                    (_, "MyGame.dll") => ServerProcess.Game("Eights"),
                    (_, ['/', ..]) => $"{_folder}/{node}{word}",
                    ("--url", _) => $"http://{Nodes[node]}",
                    ("--node-endpoint", _) => NewAddress(),
                    ("--udp-port", _) => $"{Postgres.FreePort()}",
                    // The later keys replace the earlier ones.
                    ("--cluster", _) => $"{word};{_postgres.Database}",
                    _ => word,
                });
        // The guide puts this setting in the game's appsettings.json.
        environment["Egregore__Accounts__SignInPages"] = $"{Address}/";
        _processes.Add(new(_folder, _folder, [ServerProcess.Cli, "serve", .. arguments], variables: environment));
        await _processes[^1].WaitForOutputAsync("Open it in two windows");
    }

    [GeneratedRegex(@"\$\{(\w+)(?::\?)?\}")]
    private static partial Regex ComposeVariable();

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex PodVariable();
}
