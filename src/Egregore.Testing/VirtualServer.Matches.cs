using Egregore.Server.Core;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Sessions;

namespace Egregore.Testing;

// The rooms and the timer of matchmaking.
internal sealed partial class VirtualServer : IMatchmakerContext
{
    public Matchmaker Matchmaker => field ??= new Matchmaker(_test.Options.Server.Matchmaking, _test.Clock, this);

    public void After(int delayMs, Action action) => _test.Clock.After(delayMs, () =>
        {
            if (_test.Server == this)
                action();
        });

    public void ListVacancies(Action<IReadOnlyList<MatchVacancy>> done) =>
        After(0, () => done([.. _seats.Values.Select(seats => seats.Vacancy).OfType<MatchVacancy>()]));

    public void Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done) =>
        After(0, () =>
        {
            var name = room ?? NewName(RoomSetup.MatchPrefix);
            // A new journal cannot be opened on a full disk.
            if (_test.IsDiskFull || TryOpen(name) is not { } world)
            {
                done(
                    name,
                    new RoomAnswer { Code = (int)Protocol.RefusalCode.StorageUnavailable, Text = "the disk is full" }
                );
            }
            else
            {
                world.Parts.Orders.Execute(order, answer => After(0, () => done(name, answer)));
            }
        });

    public string NewName(string prefix) => $"{prefix}{_test.Random.NextUInt64() >> 24:x10}";
}
