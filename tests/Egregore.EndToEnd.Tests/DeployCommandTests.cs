using System.CommandLine;
using Egregore.Cli.Commands;
using Egregore.Cli.Deploy;

namespace Egregore.EndToEnd.Tests;

/// <summary>The words that <c>egregore deploy</c> passes to ssh, a shell, systemd and Caddy.</summary>
public sealed class DeployCommandTests
{
    [Theory]
    [InlineData("root@203.0.113.7")]
    [InlineData("ada.l@2001:db8::7")]
    [InlineData("ssh://ada@[2001:db8::7]:2222")]
    [InlineData("vps", "--domain", "Play.Example", "--name", "staging2")]
    [InlineData("vps", "--domain", "spiel.bücher.example")]
    [InlineData("vps2", "--home", "root@vps", "--region", "us-east", "--home-region", "europe")]
    [InlineData("vps", "--backups", "b2:my bucket/game", "--restore", "copy.tar.gz.age")]
    [InlineData("vps", "--backups", "none")]
    public void Usual_names_are_accepted(params string[] arguments) => Assert.Empty(Parse(arguments).Errors);

    [Theory]
    [InlineData("--", "-oProxyCommand=reboot")]
    [InlineData("root@-oProxyCommand")]
    [InlineData("root@vps;reboot")]
    [InlineData("$(reboot)@vps")]
    [InlineData("vps\n")]
    [InlineData("vps", "--domain", "play.example;reboot")]
    [InlineData("vps", "--domain", "play.example\n")]
    [InlineData("vps", "--domain", "play.example {\nfile_server")]
    [InlineData("vps", "--domain", "{$HOME}.example")]
    [InlineData("vps", "--domain", "*.example")]
    [InlineData("vps", "--domain", "https://play.example")]
    [InlineData("vps", "--domain", "203.0.113.7")]
    [InlineData("vps", "--domain", "")]
    [InlineData("vps", "--name", "../etc")]
    [InlineData("vps", "--name", "a b")]
    [InlineData("vps", "--name", "a%i")]
    [InlineData("vps", "--name", "abcdefghijklmnopqrstuvw")]
    [InlineData("vps", "--name", "")]
    [InlineData("vps2", "--region", "us", "--home", "root@vps;reboot")]
    [InlineData("vps2", "--home", "vps", "--region", "us;reboot")]
    [InlineData("vps2", "--home", "vps", "--region", "us", "--home-region", "a=b")]
    [InlineData("vps", "--backups", "/var/backups")]
    [InlineData("vps", "--backups", "b2:a\nb")]
    public void Anything_else_is_refused(params string[] arguments) =>
        Assert.Contains($"'{arguments[^1]}'", Assert.Single(Parse(arguments).Errors).Message, StringComparison.Ordinal);

    [Fact]
    public void The_machine_gets_only_the_rclone_remotes_that_it_needs()
    {
        const string Dump = """
            { "b2": { "type": "b2", "key": "K" }, "safe": { "type": "crypt", "remote": "b2:x" }, "c": { "key": "P" } }
            """;

        var configuration = Rclone.Select(Dump, ["safe:game", "safe:other"]);

        Assert.Equal("[safe]\ntype = crypt\nremote = b2:x\n[b2]\ntype = b2\nkey = K\n", configuration);
        Assert.Throws<EgregoreEnvironmentException>(() => Rclone.Select(Dump, ["s3:game"]));
    }

    private static ParseResult Parse(string[] arguments) => new DeployCommand().Parse(arguments);
}
