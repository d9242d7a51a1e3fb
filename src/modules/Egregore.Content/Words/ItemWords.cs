namespace Egregore.Content.Words;

/// <summary>Names of items and sentences of their lore: who made them, what happened, what they do.</summary>
internal static class ItemWords
{
    public static readonly Lexicon Lists = new(
        """
        sword: Sword, Sabre, Longsword, Blade, Short Sword, Falchion
        axe: Axe, Hatchet, War Axe, Broadaxe, Cleaver
        bow: Bow, Longbow, Hunting Bow, Short Bow, Recurve Bow
        staff: Staff, Walking Staff, Rod, Crook, Wand
        shield: Shield, Buckler, Round Shield, Tower Shield
        armour: Armour, Breastplate, Mail Shirt, Leather Coat, Helmet
        cloak: Cloak, Cape, Mantle, Travelling Cloak, Hood
        amulet: Amulet, Locket, Ring, Charm, Pendant
        potion: Potion, Elixir, Tonic, Bitter Draught, Cordial
        tool: Lantern, Spyglass, Compass, Hammer, Fishing Rod, Set of Lockpicks
        flame: Burning, Ember, Firelit, Ash-Grey
        frost: Frozen, Winter, Ice-Blue, Cold
        storm: Thundering, Storm, Crackling, Rain-Calling
        light: Shining, Dawn, Bright, Sunlit
        shadow: Shadow, Midnight, Dark, Unseen
        swiftness: Swift, Restless, Quick, Windborne
        warding: Guarding, Faithful, Watchful, Steadfast
        life: Living, Green, Blossoming, Mending
        luck: Lucky, Fortunate, Seven-Leaf, Winking
        silence: Silent, Hushed, Whispering, Quiet
        old: Trusty, Honest, Second-Hand, Well-Worn, Plain, Mended, Borrowed, Grandfather's, Soldier's, Pilgrim's
        fame: Old Mercy, Nightfall, Last Word, Second Thought, Widow's Answer, Long Patience, Kingsbane, Morning Star
        fame: Cold Comfort, Fair Warning, Seventh Sister, Bitter End, Quiet Neighbour, Open Door, No Regrets, Homecoming
        plain name:
            {town} {noun}
            {first}'s {noun}
            {old} {noun}
            {old} {noun} from {town}
            {surname} {noun}
        good name:
            {charm} {noun}
            {charm} {noun} of {town}
            {first}'s {charm} {noun}
            {charm} {noun} of {place}
        great name:
            {fame}, the {charm} {noun}
            {fame}, {noun} of {town}
            {fame}, {noun} of {place}
            {first}'s {noun}, called {fame}
        sword lore:
            A judge in {town2} kept it on his desk, and trials were short.
            It was drawn at a wedding in {town2}, but only to cut the cake.
            {First2} {surname2} forged it from {stuff} in {town2}, and refused to sharpen it for anybody rude.
            The blade was broken at {place2} and joined again; the seam is now its strongest part.
            It hung over a fireplace in {town2} until the {foe} came, and it did not hang there afterwards.
            The guard is made of {stuff}, worn smooth by five owners who all died in bed.
        axe lore:
            A carpenter of {town2} swore by it, and often at it.
            The notch in the blade is shaped exactly like {land} on old maps.
            It felled the oldest tree near {town2}, and people there still leave a space where the tree was.
            {First2} {surname2} of {town2} made the head from {stuff}, and carved the handle twice.
            It has opened more doors than any key in {town2}.
            The {foe} left it behind at {place2}, and were in too much of a hurry to ask for it back.
        bow lore:
            It was made for a left-handed archer, who turned out to be only stubborn.
            {First2} {surname2} hunted a {beast} with it for a year, and they parted as friends.
            {First2} {surname2} bent it from {stuff} and waited nine years before stringing it.
            An archer of {town2} shot the hat off a judge with it, and was acquitted.
            There are eleven notches on it, and a twelfth that somebody has filled in.
            The string was braided in {town2}, where they will not say from what.
        staff lore:
            A blind pilgrim carried it to {place2} and back, and complained only about the view.
            It has taken root twice, both times during boring speeches.
            It was a broomstick in {town2} until somebody swept the wrong cellar with it.
            {First2} {surname2} cut it near {place2}, with permission, which took a year to get.
            The tip is {stuff}, and it points at {place2} when nobody is holding it.
            A mage leaned on it through {disaster}, and it has stood a little crooked since.
        shield lore:
            It hung outside an inn in {town2}, and people still ask it for rooms.
            {First2} {surname2} carried it through {disaster}, and used it mostly as a tray.
            The dent in the middle is from {disaster}; the owner behind it was fine.
            {First2} {surname2} painted it with the arms of {town2}, and made the lion friendlier.
            It was a tabletop in {town2} first, and a good one.
            The rim is {stuff}, and bears the teeth marks of a {beast}.
        armour lore:
            Inside somebody has written "the other arm first".
            It was left to {town2} by a knight who had no children and one very loyal moth.
            It was made for somebody larger, and has protected {town2} and several sandwiches.
            {First2} {surname2} fitted it with {stuff} after {disaster}, when {town2} could afford to be careful.
            One hole has been mended from the inside.
            The {foe} shot at it for an afternoon and then asked where they could buy one.
        cloak lore:
            A smuggler of {town2} wore it until the lining was worth more than the house.
            It is warm in winter, cool in summer, and offended in spring.
            It was woven in {town2}, where they still argue about its colour.
            {First2} {surname2} wore it to cross {land} in winter, and came back with a tan.
            There are nineteen pockets in it, and somebody has found eighteen.
            It was left on a hook in {town2} after {disaster}, and nobody has dared to claim it.
        amulet lore:
            It was traded for a mule in {town2}, and the mule was better company.
            It is {stuff} on one side, and on the other side nobody agrees.
            {First2} {surname2} made it of {stuff} for a wedding that never took place.
            It was found inside a fish, which was found inside a {beast}.
            A name has been scratched out on the back, and then carefully written in again.
            {First2} {surname2} wore it for sixty years, and took it off only to argue.
            Inside is a lock of hair, and it has kept growing.
            It was the first prize in a contest in {town2} that nobody remembers entering.
            The priests of {town2} sold it to pay for a roof, and the roof has leaked ever since.
        potion lore:
            The bottle is older than the cork, and the cork is older than {town2}.
            A drop of it once woke a bell-ringer, a bear and most of {town2}.
            It is brewed in {town2} from {herb}, rain water and a secret that everybody there knows.
            The label says to take one spoonful, and somebody has underlined "one" three times.
            {First2} {surname2} invented it while trying to make soup.
            It tastes of {herb} and regret, but it works.
        tool lore:
            Three generations of one family in {town2} used it, and none of them read the label.
            It was invented for {land}, and has been a little surprised everywhere else.
            {First2} {surname2} built it from {stuff}, and wrote instructions that help nobody.
            It belonged to a guide who knew {land} better than the people who drew it.
            It was pawned in {town2} four times and always fetched back before dark.
            Somebody used it to escape from {place2}, and left a note of thanks.
        flame lore:
            Candles lean towards it.
            It is warm to the touch, even in snow.
            Moths follow whoever carries it.
            It glows a little when somebody nearby tells a lie.
        frost lore:
            Puddles freeze when its owner is in a bad mood.
            Frost flowers grow on it overnight, a different pattern each time.
            It keeps milk fresh for a week.
            Your breath shows when you hold it, even in summer.
        storm lore:
            Weathercocks turn to look at it.
            It hums before the weather changes.
            Hair stands on end around it, and so do cats.
            Do not hold it up on a hill.
        light lore:
            Nobody has ever managed to nap beside it.
            At night it gives just enough light to read by.
            It shows every speck of dust in a room.
            It is brightest an hour before dawn.
        shadow lore:
            Portraits look away from it.
            Its shadow falls towards the light.
            It is easy to put down and hard to find again.
            Lamps burn lower when it is near.
        swiftness lore:
            Letters that lie beside it are answered sooner.
            Whoever carries it arrives early and has to wait.
            It weighs less in the morning.
            It seems to lean forward.
        warding lore:
            Locked doors stay locked when it hangs on them.
            It grows heavy when danger is near.
            Dogs stop barking at whoever has it.
            It has never belonged to anybody who was robbed.
        life lore:
            Tired horses lift their heads when it is carried past.
            Small flowers open where it has lain for a night.
            Scratches on it heal within a week.
            Cut bread stays soft beside it.
        luck lore:
            Bread that falls beside it lands with the butter up.
            It always lands the right way up.
            Its owners win at cards, and are seldom asked to play again.
            It has been lost six times and found seven.
        silence lore:
            Babies sleep when it is in the room, and so do sentries.
            It makes no sound, even when dropped on stone.
            Clocks beside it tick more quietly.
            Whoever holds it is interrupted less often.
        common lore:
            It is nothing special, and has never let anybody down.
            There are many like it, but few that were so well looked after.
            It will do until you find something better, and perhaps after that.
            The price was fair, and so is the work.
            It was once swapped for {goods} and a song, and the song was the better part.
            Every second house in {town3} has one, and guests are told that theirs is the original.
            It is sold at the market of {town3} every spring, and bought back every autumn.
            It has seen more of {land} than most people who talk about it.
            It came with a letter that begins "Dear finder" and then runs out of ink.
            It was a present from an uncle who gave everybody the same thing.
            Nobody has written a song about it, but several people have hummed.
            In {town3} you would get a day's meals for it.
        rare lore:
            A collector in {town3} has offered a house for it.
            The {foe2} of {land} know its name, and its owner's.
            It was last seen at {place3}, by somebody who wished to remain unseen.
            Three songs mention it, and one of them is accurate.
            Two kings have asked for it politely, and one of them is still asking.
            It does not appear in any list of the treasures of {town3}, which is how it survived.
            Whoever owns it will be asked about {disaster}, sooner or later.
            It has a grave of its own near {place3}, and would not stay in it.
            They say that it came out of {place3} shortly before {disaster}, and looked innocent.
            A {beast} guarded it for a hundred years, and only seemed relieved to see it go.
        """
    );
}
